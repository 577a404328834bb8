import type { Blocking } from '@kiwi/commands';
import { NameMap } from '@kiwi/datatypes';
import type { Waiter } from './waiters.ts';

/** Elements that stay in their key for a waiter whose node has yet to show that it is alive. */
export interface Reservation {
  readonly key: string;
  /** The consumer group that shares the elements. Empty for a list or a sorted set. */
  readonly group: string;
  readonly count: number;
  /** Whether they are the last elements, and not the first. Earlier revisions omit it. */
  readonly isLast?: boolean;
  /** The elements, if their key is about to expire; see `ExpiringElements`. */
  readonly copy?: ReservedCopy | undefined;
}

interface ReservedCopy {
  /** The deadline of the key, in Unix ms. */
  readonly deadlineMs: number;
  /** The commands that put the elements back. */
  readonly commands: readonly (readonly string[])[];
}

/** The memory of one argument in a copy. */
export function argumentBytes(arg: string): number {
  return 32 + arg.length;
}

function bytesOf(copy: ReservedCopy | undefined): number {
  return copy?.commands.flat().reduce((sum, arg) => sum + argumentBytes(arg), 0) ?? 0;
}

interface Reserved {
  count: number;
  readonly waiters: Map<Waiter, number>;
}

/** Adds up the reservations of each key, so that later waiters leave these elements alone. */
export class Reservations {
  readonly #byKey = new NameMap<Reserved>();
  #copiedBytes = 0;

  get isEmpty(): boolean {
    return this.#byKey.size === 0;
  }

  /** The memory of all copies. */
  get copiedBytes(): number {
    return this.#copiedBytes;
  }

  add(waiter: Waiter, { key, group, count, copy }: Reservation): void {
    this.#copiedBytes += bytesOf(copy);
    const name = nameOf(waiter.db, key, group);
    const reserved = this.#byKey.get(name) ?? { count: 0, waiters: new Map() };
    reserved.count += count;
    reserved.waiters.set(waiter, count);
    this.#byKey.set(name, reserved);
  }

  remove(waiter: Waiter, { key, group, count, copy }: Reservation): void {
    this.#copiedBytes -= bytesOf(copy);
    const name = nameOf(waiter.db, key, group);
    const reserved = this.#byKey.get(name) as Reserved;
    reserved.count -= count;
    reserved.waiters.delete(waiter);
    if (reserved.waiters.size === 0) this.#byKey.delete(name);
  }

  /** The number of elements that are reserved for the waiters before the one with this `order`. */
  countBefore(db: number, key: string, group: string, order: number): number {
    const reserved = this.#byKey.size === 0 ? undefined : this.#byKey.get(nameOf(db, key, group));
    if (reserved === undefined || order === Infinity) return reserved?.count ?? 0;
    let count = 0;
    for (const [waiter, own] of reserved.waiters) if (waiter.order < order) count += own;
    return count;
  }
}

function nameOf(db: number, key: string, group: string): string {
  return `${db} ${group.length} ${group}${key}`;
}

/** Decides what one run of a blocking command may take, and notes what it has taken. */
export class Grants {
  /** What the command would have taken, if its client were known to be there. */
  wanted: Reservation | null = null;
  /** The command that returns what it has removed. */
  putBack: readonly string[] | null = null;
  /** While it is not null, the command gets nothing from other keys. */
  onlyKey: string | null = null;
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

  readonly grant: Blocking['grant'] = (key, group, wanted, count, isLast = false) => {
    if (this.onlyKey !== null && key !== this.onlyKey) return 0;
    const reserved = this.#reservations.countBefore(this.#db, key, group, this.#order);
    if (reserved === 0 && this.#isPresent) return wanted;
    const free = Math.max(0, Math.min(wanted, count(reserved + wanted) - reserved));
    if (this.#isPresent) return free;
    if (free > 0) this.wanted ??= { key, group, count: free, isLast };
    return 0;
  };

  readonly took: Blocking['took'] = (putBack) => {
    this.putBack = putBack;
  };
}
