import type { ServerContext } from '@kiwi/redis-server';
import type { Field } from '@kiwi/search';
import { centreFrame } from '@kiwi/state-machine';
import type { Calls } from '../calls/calls.ts';
import type { Task } from '../calls/task.ts';
import type { LiveIndex } from './live-index.ts';
import type { Upkeep } from './upkeep.ts';

/** The leader logs the centre of a vector field once it is large, so that all members use one. */
export class Centres {
  readonly #context: ServerContext;
  readonly #upkeep: Upkeep;
  readonly #calls: Calls;
  #isBusy = false;

  constructor(context: ServerContext, upkeep: Upkeep, calls: Calls) {
    this.#context = context;
    this.#upkeep = upkeep;
    this.#calls = calls;
  }

  /** Call it once a second. */
  look(): void {
    const { isLeader, stateMachine } = this.#context.coordinator;
    if (this.#isBusy || !isLeader || stateMachine.catalog.isCopy) return;
    for (const live of this.#upkeep.indexes.builds) {
      const field = live.definition.fields.find((one) => lacksCentre(live, one));
      if (field === undefined) continue;
      this.#isBusy = true;
      const isCancelled = () => live.isEnded;
      // A failure changes nothing, and the next look tries again.
      const ended = (): void => void (this.#isBusy = false);
      this.#calls.run(() => this.#log(live, field), { isCancelled }).then(ended, ended);
      return;
    }
  }

  *#log(live: LiveIndex, { position, name: field }: Field): Task {
    const mean = yield* live.index.vectorsOf(position).proposeCentre();
    const centre = Buffer.from(mean, 'latin1').toString('base64');
    const { name, serial } = live.stored;
    yield this.#context.coordinator.commit(centreFrame.of({ name, serial, field, centre }));
  }
}

function lacksCentre(live: LiveIndex, field: Field): boolean {
  if (!live.isBuilt || field.type !== 'VECTOR' || !field.isIndexed) return false;
  const isLogged = live.stored.centres.some(([name]) => name === field.name);
  return !isLogged && live.index.vectorsOf(field.position).wantsCentre;
}
