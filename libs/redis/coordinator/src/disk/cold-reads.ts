import { loadIfQuick } from '@kiwi/keyspace';
import type { Keyspace } from '@kiwi/keyspace';
import { prefetchCommand } from '@kiwi/state-machine';
import type { CoordinatorClient } from '../operations/client.ts';
import type { Operation } from '../operations/operation.ts';

/** A pipeline is read in pieces, so that other clients get their turn at the disk. */
const readsPerPipelineMax = 64;

/** The reads from disk that a client waits for. */
interface Wait {
  started: number;
  left: number;
}

/**
 * Reads the declared keys of reads from disk before they run, while only their client waits. A read
 * has not begun by then, so there is nothing to take back. What it still misses afterwards, such as
 * keys that only a script knows, it reads blocking.
 */
export class ColdReads {
  readonly #keyspace: Keyspace;
  readonly #onLoaded: (client: CoordinatorClient) => void;
  readonly #waits = new Map<CoordinatorClient, Wait>();
  /** The cache must keep the results of all these reads. */
  #started = 0;
  readonly #reads: Promise<unknown>[] = [];

  /** @param onLoaded is called when all that a client has waited for is read */
  constructor(keyspace: Keyspace, onLoaded: (client: CoordinatorClient) => void) {
    this.#keyspace = keyspace;
    this.#onLoaded = onLoaded;
  }

  get isIdle(): boolean {
    return this.#waits.size === 0;
  }

  isAwaitedBy(client: CoordinatorClient): boolean {
    return this.#waits.has(client);
  }

  /** Starts the reads that an operation needs. Returns false if it can run at once. */
  begin(operation: Operation): boolean {
    const { disk, databases } = this.#keyspace;
    if (disk === null || operation.isPrefetched) return false;
    const key = onlyKeyOf(operation);
    const database = databases[operation.db];
    if (key !== undefined && database !== undefined && loadIfQuick(database, key)) return false;
    return this.#prefetch(operation);
  }

  #prefetch(operation: Operation): boolean {
    const { disk, databases } = this.#keyspace;
    if (disk === null || operation.isPrefetched) return false;
    const { command, args, db, submission } = operation;
    const { prefetchesMax } = disk.records;
    const reads = this.#reads;
    const database = databases[db];
    if (command !== null && database !== undefined) {
      prefetchCommand(database, command, args, reads, prefetchesMax);
    }
    if (submission !== null) {
      for (const step of submission.steps) {
        if ('action' in step || step.command === null || reads.length >= prefetchesMax) continue;
        const own = databases[step.db];
        if (own !== undefined) prefetchCommand(own, step.command, step.args, reads, prefetchesMax);
      }
    }
    if (reads.length === 0) return false;
    operation.isPrefetched = true;
    this.#await(operation.client, reads.splice(0));
    return true;
  }

  /** An operation queues behind others of its client. It joins their wait if the cache has room. */
  follow(operation: Operation): void {
    const wait = this.#waits.get(operation.client);
    if (wait === undefined || wait.started >= readsPerPipelineMax) return;
    if (this.#started < (this.#keyspace.disk?.records.prefetchesMax ?? 0))
      this.#prefetch(operation);
  }

  #await(client: CoordinatorClient, reads: readonly Promise<unknown>[]): void {
    const wait = this.#waits.get(client) ?? { started: 0, left: 0 };
    this.#waits.set(client, wait);
    wait.started += reads.length;
    wait.left += reads.length;
    this.#started += reads.length;
    const ended = (): void => {
      if (--wait.left > 0) return;
      this.#waits.delete(client);
      this.#started -= wait.started;
      this.#onLoaded(client);
    };
    for (const read of reads) void read.then(ended);
  }
}

function onlyKeyOf({ command, args }: Operation): string | undefined {
  const spec = command?.keys.length === 1 ? command.keys[0] : undefined;
  return spec?.type === 'range' && spec.first === spec.last ? args[spec.first] : undefined;
}
