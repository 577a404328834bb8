import type { Steps } from '@kiwi/keyspace';
import type { Pattern } from '../query/query-tree.ts';
import type { Bitset } from '../tables/bitset.ts';
import { Dictionary } from '../tables/dictionary.ts';
import { NumberPool } from '../tables/number-pool.ts';
import { OrderedPairs } from '../tables/ordered-pairs.ts';
import type { Pace } from '../tables/pace.ts';
import { Postings } from '../tables/postings.ts';
import { leadOf } from '../tables/sorting.ts';

/** Hears of the terms that come and go. */
interface TermListener {
  added(term: number, text: string): void;
  removed(term: number, text: string): void;
}

/**
 * The words or tags of documents, each with a number and its postings. A term's number is used
 * again when it has no postings left. A query that still holds it then finds only documents that
 * its view does not see.
 */
export class Vocabulary {
  readonly postings: Postings;
  private readonly dictionary: Dictionary;
  private readonly numbers = new NumberPool();
  /** The terms by their first bytes, for prefixes. */
  private readonly leads = new OrderedPairs();
  private readonly listener: TermListener | null;

  constructor(seed: number, entryWidth: number, listener: TermListener | null = null) {
    this.dictionary = new Dictionary(seed);
    this.postings = new Postings(entryWidth);
    this.listener = listener;
  }

  get bytes(): number {
    return this.postings.bytes + this.dictionary.bytes + this.numbers.bytes + this.leads.bytes;
  }

  /** The number of a term, or 0. */
  find(text: string): number {
    return this.dictionary.find(text);
  }

  textOf(term: number): string {
    return this.dictionary.texts.textOf(term);
  }

  /** The number of a term, which may be new. It needs a posting before the step ends. */
  enter(text: string, pace: Pace): number {
    const known = this.dictionary.find(text);
    if (known !== 0) return known;
    const term = this.numbers.take();
    this.dictionary.add(term, text);
    this.leads.add(leadOf(text), term);
    this.listener?.added(term, text);
    pace.spend(2000);
    return term;
  }

  /** The terms that may fit a pattern, or all. A term that stays comes once. */
  *candidates(pattern: Pattern | null): Generator<number, void, undefined> {
    if (pattern?.kind === 'prefix') {
      const runs = this.leads.runs(leadOf(pattern.text), leadOf(pattern.text, 255));
      for (const { ids, from, to } of runs) yield* ids.slice(from, to);
    } else {
      for (let term = this.numbers.next(1); term > 0; term = this.numbers.next(term + 1))
        yield term;
    }
  }

  /** Removes the postings of these documents, and the terms that have no others. */
  *sweep(dead: Bitset, pace: Pace): Steps {
    const { postings, numbers } = this;
    for (let term = numbers.next(1); term > 0; term = numbers.next(term + 1)) {
      pace.spend(postings.sweepTail(term, dead));
      if (postings.hasBlocks(term)) yield* postings.sweepBlocks(term, dead, pace);
      if (postings.estimate(term) === 0) {
        const text = this.textOf(term);
        this.listener?.removed(term, text);
        this.leads.remove(leadOf(text), term);
        this.dictionary.remove(term);
        numbers.giveBack(term);
        pace.spend(2000 + text.length);
      }
      if (pace.isDue(0)) yield;
    }
  }
}
