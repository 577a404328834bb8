import type { Steps } from '@kiwi/keyspace';
import { Bitset } from '../tables/bitset.ts';
import { DoubleColumn } from '../tables/column.ts';
import { OrderedPairs } from '../tables/ordered-pairs.ts';
import type { Pace } from '../tables/pace.ts';

/** The numbers of a NUMERIC field, or the places of a GEO field as numbers. */
export class NumberIndex {
  /** Every number with its document. */
  readonly pairs = new OrderedPairs();
  /** The first number of each document, for sorting and for testing a few candidates. */
  readonly firsts = new DoubleColumn();
  readonly withAny = new Bitset();
  readonly withSeveral = new Bitset();

  get bytes(): number {
    return this.pairs.bytes + this.firsts.bytes + this.withAny.bytes + this.withSeveral.bytes;
  }

  /** Negative if the first document's first number is lower. */
  compare(a: number, b: number): number {
    const first = this.firsts.get(a);
    const second = this.firsts.get(b);
    if (first === second) return 0;
    return first < second ? -1 : 1;
  }

  /** Notes the number by which a document sorts. */
  setFirst(document: number, number: number): void {
    this.firsts.set(document, number);
    this.withAny.add(document);
  }

  *add<T>(document: number, items: readonly T[], numberOf: (item: T) => number, pace: Pace): Steps {
    if (items.length > 0) this.setFirst(document, numberOf(items[0] as T));
    if (items.length > 1) this.withSeveral.add(document);
    for (const item of items) {
      this.pairs.add(numberOf(item), document);
      if (pace.isDue(700)) yield;
    }
  }

  drop(document: number): void {
    this.firsts.set(document, 0);
    this.withAny.delete(document);
    this.withSeveral.delete(document);
  }

  sweep(dead: Bitset, pace: Pace): Steps {
    return this.pairs.sweep(dead, pace);
  }
}
