import type { ValueType } from '@kiwi/keyspace';
import type { Line, LinePlace } from './line.ts';
import { isLower, NeedTree } from './need-tree.ts';
import type { Waiter } from './waiters.ts';

/** Those who wait for the elements of a list, or for those of a sorted set. */
export class ElementLine implements Line {
  readonly order: number;
  /** Each needs a number of elements. */
  readonly waiters = new NeedTree<Waiter, number>(isLower);
  readonly #place: LinePlace;
  readonly #type: ValueType;

  constructor(place: LinePlace, type: ValueType) {
    this.order = place.host.nextOrder();
    this.#place = place;
    this.#type = type;
  }

  firstAfter(order: number): Waiter | undefined {
    if (this.waiters.isEmpty) return undefined;
    const { host, db, key } = this.#place;
    const value = host.keyspace.databases[db]?.peek(key);
    if (typeof value !== 'object' || value.type !== this.#type || !('size' in value))
      return undefined;
    const free = value.size - host.reservations.countBefore(db, key, '', Infinity);
    return this.waiters.first((count) => count <= free, order);
  }
}
