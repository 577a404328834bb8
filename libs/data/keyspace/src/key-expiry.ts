import { databaseCount } from './database-numbers.ts';
import type { Database } from './database.ts';
import type { Keyspace } from './keyspace.ts';

type ExpiringKeyspace = Pick<Keyspace, 'clock' | 'databases' | 'moving' | 'makeRoom'>;

/** Deletes the expired keys and fields of all databases, in the same order on every node. */
export class KeyExpiry {
  /** What it has deleted. That loads the node as writes do, but is no change. */
  deletedCount = 0;
  readonly #keyspace: ExpiringKeyspace;
  readonly #inUse: () => readonly Database[];

  /** @param inUse returns the databases that may have keys */
  constructor(keyspace: ExpiringKeyspace, inUse: () => readonly Database[]) {
    this.#keyspace = keyspace;
    this.#inUse = inUse;
  }

  /** See `Keyspace.expireDue`. */
  deleteDue(
    limit: number,
    mayOpen: ((key: string) => boolean) | undefined,
    includesResting: boolean,
  ): number {
    const keyspace = this.#keyspace;
    const { clock } = keyspace;
    let keys = 0;
    let deleted = 0;
    for (; deleted < limit; deleted++) {
      const database = this.#earliest();
      if (database === null || database.firstDeadline() > clock.appliedMs) break;
      if (!includesResting && this.#isFirstResting(database)) break;
      if (database.deleteFirstExpiring(mayOpen)) keys++;
      keyspace.makeRoom();
    }
    if (deleted === 0) return 0;
    this.deletedCount += deleted;
    clock.lastExpiryMs = clock.appliedMs;
    for (const database of keyspace.databases) database.reportExpiredFields();
    return keys;
  }

  /** Whether the first key that is due belongs to a resting slot. */
  get isStopped(): boolean {
    const { clock, moving } = this.#keyspace;
    const database = moving.resting === null ? null : this.#earliest();
    if (database === null || database.firstDeadline() > clock.appliedMs) return false;
    return this.#isFirstResting(database);
  }

  nextDeadline(): number | null {
    return this.#earliest()?.firstDeadline() ?? null;
  }

  #isFirstResting({ index, contents }: Database): boolean {
    const { moving } = this.#keyspace;
    return moving.resting !== null && moving.isResting(index, contents.entries.expiries.keyAt(0));
  }

  /** The database with the earliest deadline; the first one among equals. */
  #earliest(): Database | null {
    let earliest: Database | null = null;
    let deadlineMs = Infinity;
    for (const database of this.#inUse()) {
      // The database of the feeds has no TTLs.
      if (database.index !== databaseCount && database.firstDeadline() < deadlineMs) {
        earliest = database;
        deadlineMs = database.firstDeadline();
      }
    }
    return earliest;
  }
}
