import type { Steps } from '@kiwi/keyspace';
import { Limit } from '../tables/limit.ts';
import { heapWork } from './effort.ts';
import type { Effort } from './effort.ts';
import { Heap } from './heap.ts';
import { Marks } from './marks.ts';

/** What a query looks for: the best `count` documents within `radius`. One of them is infinite. */
export interface Goal {
  readonly count: number;
  readonly radius: number;
}

/**
 * Collects the documents that may still reach a goal, from bounds on their distances. A document
 * may be offered several times, for several vectors or because its row has moved.
 */
export class Shortlist {
  readonly limit: Limit;
  readonly #effort: Effort;
  readonly #counted: Marks;
  readonly #documents: number[] = [];
  readonly #lowerBounds: number[] = [];

  constructor(goal: Goal, documentLimit: number, effort: Effort) {
    this.limit = new Limit(goal.count, goal.radius);
    this.#effort = effort;
    this.#counted = new Marks(documentLimit);
  }

  offer(document: number, lower: number, upper: number): void {
    if (lower > this.limit.value) return;
    this.#documents.push(document);
    this.#lowerBounds.push(lower);
    this.#effort.add(heapWork);
    if (upper < this.limit.value && this.#counted.add(document)) this.limit.note(upper);
  }

  /** The documents by their lower bounds, with repeats. */
  *ranked(): Steps<Heap> {
    const heap = new Heap();
    for (let at = 0; at < this.#documents.length; at++) {
      const lower = this.#lowerBounds[at] as number;
      if (lower > this.limit.value) continue;
      heap.push(lower, this.#documents[at] as number);
      if (this.#effort.isStepOver(heapWork)) yield;
    }
    return heap;
  }
}
