import { NameMap } from '@kiwi/datatypes';
import type { Waiter } from './waiters.ts';

/** Elements that stay in their key for a waiter whose node has yet to show that it is alive. */
export interface Reservation {
  readonly key: string;
  /** The consumer group that shares the elements. Empty for a list or a sorted set. */
  readonly group: string;
  readonly count: number;
}

interface Reserved {
  count: number;
  readonly waiters: Map<Waiter, number>;
}

/** Adds up the reservations of each key, so that later waiters leave these elements alone. */
export class Reservations {
  readonly #byKey = new NameMap<Reserved>();

  add(waiter: Waiter, { key, group, count }: Reservation): void {
    const name = nameOf(waiter.db, key, group);
    const reserved = this.#byKey.get(name) ?? { count: 0, waiters: new Map() };
    reserved.count += count;
    reserved.waiters.set(waiter, count);
    this.#byKey.set(name, reserved);
  }

  remove(waiter: Waiter, { key, group, count }: Reservation): void {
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
