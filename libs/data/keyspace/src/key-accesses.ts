import type { DatabaseReader } from './database-reader.ts';
import type { KeyWarmer } from './entries/key-warmer.ts';
import type { KeyspaceClock } from './keyspace-clock.ts';

/** When and how often the keys of a database were used on this node, for OBJECT and eviction. */
export class KeyAccesses {
  readonly #database: DatabaseReader;
  readonly #clock: KeyspaceClock;
  readonly #expected: KeyWarmer;

  constructor(database: DatabaseReader, clock: KeyspaceClock, expected: KeyWarmer) {
    this.#database = database;
    this.#clock = clock;
    this.#expected = expected;
  }

  /**
   * Milliseconds since the last access to a key on this node. Without recency tracking
   * (`Keyspace.trackAccess`), it is the last access to any key of the same hash slot: one time per
   * slot costs nothing, and one per key could need more memory than the value.
   */
  idleMs(key: string): number {
    return Math.max(0, this.#clock.nowMs - this.accessedMs(key));
  }

  /**
   * Sets the time since the last access. Without recency tracking, this is only possible for the
   * sole key of a hash slot.
   */
  setIdleMs(key: string, idleMs: number): void {
    const { access, counts, accessedMs, hasSlots } = this.#database.contents;
    const { nowMs } = this.#clock;
    const slotIndex = this.#expected.slotOf(key);
    if (access !== null && access.kind !== 'frequency') access.setIdleMs(key, idleMs, nowMs);
    else if (counts.inSlot(slotIndex) === 1 && hasSlots) accessedMs[slotIndex] = nowMs - idleMs;
  }

  /** The time from which {@link idleMs} counts, in Unix ms. */
  accessedMs(key: string): number {
    const { access, accessedMs } = this.#database.contents;
    if (access !== null && access.kind !== 'frequency') return access.accessedMs(key);
    return accessedMs[this.#expected.slotOf(key)] ?? 0;
  }

  /** Counts an access on another node, unless this one has seen a later one. */
  noteAccess(key: string, atMs: number): void {
    const { access, accessedMs, hasSlots } = this.#database.contents;
    if (!(atMs > this.accessedMs(key))) return;
    if (access?.kind === 'recency') access.setIdleMs(key, 0, atMs);
    else if (hasSlots) accessedMs[this.#expected.slotOf(key)] = atMs;
  }

  /** Sets what {@link frequency} returns. Has no effect without frequency tracking. */
  setFrequency(key: string, frequency: number): void {
    const { access } = this.#database.contents;
    if (access?.kind === 'frequency') access.setFrequency(key, frequency, this.#clock.nowMs);
  }

  /**
   * How often a key was accessed on this node, on Redis's logarithmic scale from 0 to 255; null
   * without frequency tracking (`Keyspace.trackAccess`).
   */
  frequency(key: string): number | null {
    const { access } = this.#database.contents;
    return access?.kind === 'frequency' ? access.frequency(key, this.#clock.nowMs) : null;
  }
}
