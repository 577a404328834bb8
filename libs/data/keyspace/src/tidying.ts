import type { Keyspace } from './keyspace.ts';
import type { ChangeTracker } from './table/change-tracker.ts';
import { WriteLoadMeter } from './table/write-load.ts';

type TidiedKeyspace = Pick<Keyspace, 'allDatabases' | 'disk' | 'memoryBytes'>;

/** Returns unused memory to the system, as far as the load allows; see `Keyspace.tidy`. */
export class Tidying {
  /** Whether keys were evicted since the last step. */
  hasEvicted = false;
  readonly #keyspace: TidiedKeyspace;
  readonly #writeLoad = new WriteLoadMeter();

  constructor(keyspace: TidiedKeyspace) {
    this.#keyspace = keyspace;
  }

  /**
   * @param writes the number of all changes and expiries so far
   * @returns whether another step may find work although the data have not changed
   */
  step(tracker: ChangeTracker, writes: number): boolean {
    const keyspace = this.#keyspace;
    const isOnDisk = keyspace.disk !== null;
    const recent = this.#writeLoad.next(writes);
    // With a budget, gaps take the room of keys. Only heavy writes are a reason to leave some.
    const load = !isOnDisk || recent === 'heavy' ? recent : 'none';
    // Checkpoints let keys leave memory at any time.
    let hasMore = recent !== 'none' || isOnDisk;
    for (const { contents } of keyspace.allDatabases) {
      if (!contents.hasSlots) continue;
      if (tracker.isCompact && contents.open.packLoose()) hasMore = true;
      if (contents.compaction.step(tracker.dropped, load)) hasMore = true;
    }
    // A node that evicts or has a budget has little memory to spare for garbage.
    const busyBytes = keyspace.memoryBytes / (this.hasEvicted ? 8 : isOnDisk ? 4 : 1);
    tracker.dropped.collect(load === 'heavy' ? busyBytes : 0);
    this.hasEvicted = false;
    return hasMore;
  }
}
