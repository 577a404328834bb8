import type { Services } from '@kiwi/redis-server';
import type { Field } from '@kiwi/search';
import { centreFrame } from '@kiwi/state-machine';
import type { Calls } from '../calls/calls.ts';
import type { Task } from '../calls/task.ts';
import type { LiveIndex } from './live-index.ts';
import type { Upkeep } from './upkeep.ts';

/** A new centre makes queries wait for new bits, so a field keeps one for at least this long. */
const keptMs = 600_000;

type Context = Services<'clock' | 'coordinator'>;

/**
 * The leader logs the centre of a vector field once it is large, so that all members use one, and
 * again when its mean has moved. With shards, shard 0 decides for all by its own vectors.
 */
export class Centres {
  readonly #context: Context;
  readonly #upkeep: Upkeep;
  readonly #calls: Calls;
  /** When this node has last proposed to replace the centre of a field. */
  readonly #replacedMs = new WeakMap<Field, number>();
  #isBusy = false;

  constructor(context: Context, upkeep: Upkeep, calls: Calls) {
    this.#context = context;
    this.#upkeep = upkeep;
    this.#calls = calls;
  }

  /** Call it once a second. */
  look(): void {
    const { isLeader, stateMachine } = this.#context.coordinator;
    if (this.#isBusy || !isLeader || stateMachine.catalog.isCopy) return;
    for (const live of this.#upkeep.indexes.builds) {
      const field = live.definition.fields.find((one) => this.#isDue(live, one));
      if (field === undefined) continue;
      this.#isBusy = true;
      const isCancelled = () => live.isEnded;
      // A failure changes nothing, and the next look tries again.
      const ended = (): void => void (this.#isBusy = false);
      this.#calls.run(() => this.#log(live, field), { isCancelled }).then(ended, ended);
      return;
    }
  }

  #isDue(live: LiveIndex, field: Field): boolean {
    if (!live.isBuilt || field.type !== 'VECTOR' || !field.isIndexed) return false;
    const vectors = live.index.vectorsOf(field.position);
    if (!hasCentre(live, field)) return vectors.wantsCentre;
    const { clock, coordinator } = this.#context;
    const isRecent = clock.now() - (this.#replacedMs.get(field) ?? -Infinity) < keptMs;
    const mayReplace = coordinator.stateMachine.features.has('seventhRevision');
    return mayReplace && !isRecent && vectors.mayHaveMoved;
  }

  *#log(live: LiveIndex, field: Field): Task {
    const { clock, coordinator } = this.#context;
    const vectors = live.index.vectorsOf(field.position);
    if (hasCentre(live, field)) {
      if (!(yield* vectors.hasMoved())) return;
      this.#replacedMs.set(field, clock.now());
    }
    const centre = Buffer.from(yield* vectors.proposeCentre(), 'latin1').toString('base64');
    const { name, serial } = live.stored;
    yield coordinator.commit(centreFrame.of({ name, serial, field: field.name, centre }));
  }
}

function hasCentre(live: LiveIndex, field: Field): boolean {
  return live.stored.centres.some(([name]) => name === field.name);
}
