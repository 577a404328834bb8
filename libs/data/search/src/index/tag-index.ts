import type { Steps } from '@kiwi/keyspace';
import type { Bitset } from '../tables/bitset.ts';
import { Column } from '../tables/column.ts';
import type { Pace } from '../tables/pace.ts';
import { Vocabulary } from './vocabulary.ts';

/** Stands in `TagIndex.terms` for more than one tag. */
export const severalTags = -1;

/** The tags of one field. */
export class TagIndex {
  readonly vocabulary: Vocabulary;
  /** The only tag of each document, so that a few candidates need not read long postings. */
  readonly terms = new Column();

  constructor(seed: number) {
    this.vocabulary = new Vocabulary(seed, 1);
  }

  get bytes(): number {
    return this.vocabulary.bytes + this.terms.bytes;
  }

  *add(document: number, tags: readonly string[], pace: Pace): Steps {
    for (const tag of tags) {
      const term = this.vocabulary.enter(tag, pace);
      this.vocabulary.postings.append(term, document);
      this.terms.set(document, tags.length === 1 ? term : severalTags);
      if (pace.isDue(300 + 2 * tag.length)) yield;
    }
  }

  drop(document: number): void {
    this.terms.set(document, 0);
  }

  sweep(dead: Bitset, pace: Pace): Steps {
    return this.vocabulary.sweep(dead, pace);
  }
}
