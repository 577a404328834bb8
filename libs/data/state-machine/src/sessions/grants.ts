import type { Blocking } from '@kiwi/commands';
import type { Reservation, Reservations } from './reservations.ts';

/** Decides what one run of a blocking command may take, and notes what it has taken. */
export class Grants {
  /** What the command would have taken, if its client were known to be there. */
  wanted: Reservation | null = null;
  /** The command that returns what it has removed. */
  putBack: readonly string[] | null = null;
  readonly #reservations: Reservations;
  #db = 0;
  #isPresent = true;
  #order = Infinity;

  constructor(reservations: Reservations) {
    this.#reservations = reservations;
  }

  /** @param order it must leave the elements that are reserved for the waiters before this one */
  begin(db: number, isPresent: boolean, order: number): void {
    this.#db = db;
    this.#isPresent = isPresent;
    this.#order = order;
    this.wanted = this.putBack = null;
  }

  readonly grant: Blocking['grant'] = (key, group, wanted, count) => {
    const reserved = this.#reservations.countBefore(this.#db, key, group, this.#order);
    if (reserved === 0 && this.#isPresent) return wanted;
    const free = Math.max(0, Math.min(wanted, count(reserved + wanted) - reserved));
    if (this.#isPresent) return free;
    if (free > 0) this.wanted ??= { key, group, count: free };
    return 0;
  };

  readonly took: Blocking['took'] = (putBack) => {
    this.putBack = putBack;
  };
}
