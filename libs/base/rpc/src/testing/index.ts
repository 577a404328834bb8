import { isSame } from '../process-name.ts';
import type { ProcessName } from '../process-name.ts';
import { Processes } from '../processes.ts';

/** A process that shares an array with the others of its cluster. Calls travel as JSON. */
export class MemoryProcess extends Processes {
  readonly self: ProcessName;
  /** Runs before each call that this process makes. It may delay or reject it. */
  beforeCall: (to: ProcessName) => unknown = () => undefined;
  readonly #cluster: MemoryProcess[];

  constructor(self: ProcessName = { machine: 1, shard: 0 }, cluster: MemoryProcess[] = []) {
    super();
    this.self = self;
    this.#cluster = cluster;
    cluster.push(this);
  }

  get all(): ProcessName[] {
    return this.#cluster.map(({ self }) => self);
  }

  protected async send(to: ProcessName, name: string, request: unknown): Promise<unknown> {
    await this.beforeCall(to);
    const receiver = this.#cluster.find(({ self }) => isSame(self, to));
    if (receiver === undefined) throw new Error('there is no such process');
    return copyOf(await receiver.handlers.answer(name, copyOf(request)));
  }
}

const copyOf = (value: unknown): unknown => JSON.parse(JSON.stringify(value ?? null));
