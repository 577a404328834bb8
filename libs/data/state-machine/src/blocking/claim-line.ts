import { claimableEntries, countUnread, nextClaimMs } from '@kiwi/commands';
import { revision } from '@kiwi/keyspace';
import { streamAt } from './line.ts';
import type { Line, LinePlace } from './line.ts';
import { isLower, NeedTree } from './need-tree.ts';
import type { Waiter } from './waiters.ts';

/** The consumers of a group that wait with CLAIM, so that time alone can serve them. */
export class ClaimLine implements Line {
  readonly order: number;
  /** Each needs an entry that has been idle for some time. */
  readonly #waiters = new NeedTree<Waiter, number>(isLower);
  readonly #place: LinePlace;
  readonly #group: string;

  constructor(place: LinePlace, group: string) {
    this.order = place.host.nextOrder();
    this.#place = place;
    this.#group = group;
  }

  get isEmpty(): boolean {
    return this.#waiters.isEmpty;
  }

  add(waiter: Waiter, minIdleMs: number): void {
    const isSoonest = minIdleMs < (this.#waiters.least ?? Infinity);
    this.#waiters.set(waiter, minIdleMs);
    if (isSoonest) this.reset();
  }

  delete(waiter: Waiter): void {
    this.#waiters.delete(waiter);
    if (this.isEmpty) this.#place.host.timed.remove(this);
  }

  /** Call it when an entry may be due sooner than it was. */
  reset(): void {
    if (!this.isEmpty) this.#place.host.timed.reset(this);
  }

  /** No waiter is due before this time, unless the group changes. */
  get dueMs(): number {
    return this.#dueMsOf(this.#waiters.least ?? Infinity);
  }

  firstAfter(order: number): Waiter | undefined {
    // Most share one idle time, and a search of the pending entries is costly.
    const known = new Map<number, boolean>();
    return this.#waiters.first((minIdleMs) => {
      if (!known.has(minIdleMs)) known.set(minIdleMs, this.#hasEntry(minIdleMs));
      return known.get(minIdleMs) === true;
    }, order);
  }

  #dueMsOf(minIdleMs: number): number {
    const stream = streamAt(this.#place);
    const group = stream?.group(this.#group);
    if (stream === undefined || group === undefined) return Infinity;
    return nextClaimMs(stream, group, minIdleMs, this.#place.host.keyspace.clock.appliedMs);
  }

  #hasEntry(minIdleMs: number): boolean {
    const { host, db, key } = this.#place;
    const nowMs = host.keyspace.clock.appliedMs;
    if (this.#dueMsOf(minIdleMs) > nowMs) return false;
    const reserved = host.reservations.countBefore(db, key, this.#group, Infinity);
    // Earlier revisions run a waiter even if all entries are reserved, which moves its seen-time.
    if (reserved === 0 || host.keyspace.revision < revision.ninth) return true;
    const stream = streamAt(this.#place);
    const group = stream?.group(this.#group);
    if (stream === undefined || group === undefined) return false;
    const idle = claimableEntries(stream, group, minIdleMs, nowMs, reserved + 1);
    return idle.length + countUnread(stream, group, reserved + 1) > reserved;
  }
}
