import type { Steps } from '@kiwi/keyspace';
import { heapWork } from './effort.ts';
import type { Effort } from './effort.ts';
import { recordWords, rowsPerBlock } from './kernels.ts';
import { Marks } from './marks.ts';
import type { Rows } from './rows.ts';
import { blocksPerCall, queryAt, recordsAt } from './segment.ts';
import { Shortlist } from './shortlist.ts';
import type { Goal } from './shortlist.ts';
import type { SketchedQuery } from './sketcher.ts';
import type { VectorFilter } from './vector-field.ts';

interface Candidates {
  readonly documents: readonly number[];
  /** All other documents are estimated to be farther away than this. */
  readonly cut: number;
}

/** Estimates distances from the bits. What it finds does not depend on the order of the rows. */
export class BitScan {
  readonly #rows: Rows;
  readonly #query: SketchedQuery;
  readonly #filter: VectorFilter;
  readonly #effort: Effort;

  constructor(rows: Rows, query: SketchedQuery, filter: VectorFilter, effort: Effort) {
    this.#rows = rows;
    this.#query = query;
    this.#filter = filter;
    this.#effort = effort;
  }

  /** The documents whose estimates reach the goal, with all ties and all that have no estimate. */
  *candidates({ count, radius }: Goal): Steps<Candidates> {
    const rows = this.#rows;
    const { constant } = this.#query;
    const goal = { count, radius: radius - constant };
    const shortlist = new Shortlist(goal, rows.documentLimit, this.#effort);
    const documents: number[] = [];
    for (let end = rows.size; end > 0;) {
      const start = this.#scanBefore(end, shortlist, documents);
      if (this.#effort.isStepOver((end - start) * (1 + (rows.layout.width >> 7)))) yield;
      end = Math.min(start, rows.size);
    }
    const ranked = yield* shortlist.ranked();
    const taken = new Marks(rows.documentLimit);
    let cut = goal.radius;
    for (let missing = count; ranked.size > 0 && ranked.topKey <= cut;) {
      const estimate = ranked.topKey;
      const document = ranked.pop();
      if (taken.add(document)) {
        documents.push(document);
        if (--missing === 0) cut = estimate;
      }
      if (this.#effort.isStepOver(heapWork)) yield;
    }
    return { documents, cut: cut + constant };
  }

  /** Scans some rows before `end`, and returns the first of them. */
  #scanBefore(end: number, shortlist: Shortlist, unestimated: number[]): number {
    const rows = this.#rows;
    const filter = this.#filter;
    const segment = rows.segmentOf(end - 1);
    const { words, floats, layout } = segment;
    const start = Math.max(
      segment.first,
      rowsPerBlock * (Math.ceil(end / rowsPerBlock) - blocksPerCall),
    );
    segment.present(this.#query.bytes);
    floats[(queryAt >> 2) + 2] = shortlist.limit.value;
    const blocksEnd = segment.blockAt(end - 1) + layout.blockBytes;
    const recordsEnd = segment.kernels.estimate(
      segment.blockAt(start),
      blocksEnd,
      recordsAt,
      queryAt,
      layout.width,
    );
    for (let record = recordsAt >> 2; record < recordsEnd >> 2; record += recordWords) {
      const first = segment.rowOfBlock(words[record + rowsPerBlock + 1] as number);
      let near = (words[record + rowsPerBlock] as number) ^ 0xffff;
      while (near !== 0) {
        const lane = 31 - Math.clz32(near);
        near ^= 1 << lane;
        const estimate = floats[record + lane] as number;
        if (estimate > shortlist.limit.value || first + lane >= end) continue;
        const document = rows.documentOf(first + lane);
        if (!filter.has(document)) continue;
        if (Number.isNaN(estimate)) unestimated.push(document);
        else shortlist.offer(document, estimate, estimate);
      }
    }
    // A record names up to 16 rows.
    this.#effort.add(recordsEnd - recordsAt);
    return start;
  }
}
