import { sumOf } from '@kiwi/kernel';
import type { KeyspaceView } from '@kiwi/state-machine';
import type { WriteBatch } from './operations/batch.ts';

/** Plain counters for INFO and metrics. */
export class CoordinatorStatistics {
  /** The number of this node's applied batches. */
  batches = 0;
  /** The number of operations in these batches. */
  batchedOperations = 0;
  /** Keys deleted to free memory. */
  evictedKeys = 0;
  readonly #keyspace: KeyspaceView;

  constructor(keyspace: KeyspaceView) {
    this.#keyspace = keyspace;
  }

  /** Keys deleted because their deadline had passed. */
  get expiredKeys(): number {
    return sumOf(this.#keyspace.databases, ({ expiryCounts }) => expiryCounts.keys);
  }

  batchApplied(batch: WriteBatch): void {
    this.batches++;
    this.batchedOperations += batch.operations.length;
  }
}
