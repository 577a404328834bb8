import { clientDatabaseOf } from './database-numbers.ts';
import type { Database } from './database.ts';
import { keySlot } from './key-slot.ts';
import type { SlotFilter, SlotRange } from './key-slot.ts';

/** What changes for the keys while slots move between shards. The state machine sets it. */
export class MovingSlots {
  /** The keys of these slots neither expire nor are evicted. It is replicated state. */
  resting: SlotRange | null = null;
  #slottedDatabases: readonly Database[];
  #movedDatabases: readonly Database[];
  #unmovedDatabases: readonly number[] = [];
  #shownSlots: SlotFilter | null = null;

  /** @param databases those whose keys belong to the shard that has their slot */
  constructor(databases: readonly Database[]) {
    this.#movedDatabases = this.#slottedDatabases = databases;
  }

  /** Takes another such database. */
  add(database: Database): void {
    this.#slottedDatabases = [...this.#slottedDatabases, database];
    this.unmovedDatabases = this.#unmovedDatabases;
  }

  /** The numbers of the databases that stay in their shard, whichever slots it owns. */
  get unmovedDatabases(): readonly number[] {
    return this.#unmovedDatabases;
  }

  set unmovedDatabases(numbers: readonly number[]) {
    this.#unmovedDatabases = numbers;
    this.#movedDatabases = this.#slottedDatabases.filter(
      ({ index }) => !numbers.includes(clientDatabaseOf(index)),
    );
    for (const database of this.#slottedDatabases) database.shownSlots = null;
    this.shownSlots = this.#shownSlots;
  }

  /** The databases whose keys move with their slots. */
  get movedDatabases(): readonly Database[] {
    return this.#movedDatabases;
  }

  /** The slots that listings and counts of these databases cover; null for all. */
  get shownSlots(): SlotFilter | null {
    return this.#shownSlots;
  }

  set shownSlots(filter: SlotFilter | null) {
    this.#shownSlots = filter;
    for (const database of this.#movedDatabases) database.shownSlots = filter;
  }

  /** Whether a key is in one of the {@link resting} slots. */
  isResting(db: number, key: string): boolean {
    const { resting } = this;
    if (resting === null || this.#unmovedDatabases.includes(clientDatabaseOf(db))) return false;
    const slot = keySlot(key);
    return slot >= resting.first && slot <= resting.last;
  }
}
