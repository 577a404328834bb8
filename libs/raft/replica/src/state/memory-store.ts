import { demand } from '../errors.ts';
import { codecOf } from '../machine/codec.ts';
import type { Codec } from '../machine/codec.ts';
import { isPromise } from '../machine/machine.ts';
import type { ApplyContext, Machine } from '../machine/machine.ts';
import { readonlyView } from '../machine/readonly-view.ts';
import { fromTree, toTree } from '../machine/value-tree.ts';
import { rowKey } from './rows.ts';
import type { Row } from './rows.ts';
import { otherStorage } from './store.ts';
import type { Store } from './store.ts';

/** A state in memory, which a snapshot holds as one row. */
export class MemoryStore implements Store {
  readonly changes = null;
  readonly #machine: Machine<unknown, unknown, unknown>;
  readonly #codec: Codec<unknown>;
  #state: unknown;

  constructor(machine: Machine<unknown, unknown, unknown>) {
    this.#machine = machine;
    this.#codec = codecOf('state', machine.codecs?.state);
    // The round trip finds a state that no snapshot could hold now, and not weeks later.
    this.#state = this.#codec.decode(this.#codec.encode(machine.initial()));
    demand(
      typeof this.#state === 'object' && this.#state !== null,
      'machine.initial must return an object such as { count: 0 }, which apply changes in place',
    );
  }

  apply(command: unknown, context: ApplyContext): unknown {
    return this.#machine.apply(this.#state, command, context);
  }

  read(query: (state: unknown) => unknown): unknown {
    const copy = (value: unknown) => fromTree(toTree(value, 'answer'));
    const answer = query(readonlyView(this.#state));
    return isPromise(answer) ? answer.then(copy) : copy(answer);
  }

  snapshot(): Row[] {
    return [[rowKey.state, this.#codec.encode(this.#state)]];
  }

  async restore(_progress: Row, others: AsyncIterable<Row>): Promise<void> {
    let bytes: Uint8Array | null = null;
    for await (const [key, value] of others) if (key === rowKey.state) bytes = value;
    if (bytes === null) throw new Error(otherStorage);
    this.#state = this.#codec.decode(bytes);
  }
}
