import { unshared } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { Budget } from '../queries/budget.ts';
import { fragmentsOf } from './fragments.ts';
import type { Style } from './highlight-options.ts';
import type { Mark, MarkedText } from './sought-words.ts';

/** `\s` would also take 0xa0, which ends characters such as `à`. */
const blanks = /[ \t-\r]{2,}|[\t-\r]/g;

/** The text with tags around its marks, or a summary of it, or both. */
export function* styledText(marked: MarkedText, style: Style, budget: Budget): Steps<string> {
  const { text, starts, ends, marks } = marked;
  const { summary } = style;
  const writer = new Writer(marked, style, budget);
  if (summary === undefined) yield* writer.passage(0, text.length);
  else if (marks.length === 0) {
    const words = summary.fragments * Math.max(1, summary.length);
    yield* writer.passage(0, words < ends.length ? (ends[words - 1] as number) : text.length);
  } else {
    for (const { first, last } of yield* fragmentsOf(marked, summary, budget.pace)) {
      yield* writer.passage(starts[first] as number, ends[last] as number);
      writer.add(summary.separator);
      if (budget.isDueAfter(2)) yield;
    }
  }
  return writer.result();
}

class Writer {
  readonly #marked: MarkedText;
  readonly #style: Style;
  readonly #budget: Budget;
  /** Pieces are joined in batches, because joining a million of them would be a pause. */
  readonly #batches: string[] = [];
  readonly #pieces: string[] = [];
  #nextMark = 0;

  constructor(marked: MarkedText, style: Style, budget: Budget) {
    this.#marked = marked;
    this.#style = style;
    this.#budget = budget;
  }

  /** Adds the text between two of its bytes, which lie behind the previous passage. */
  *passage(from: number, to: number): Steps {
    const { starts, ends, marks } = this.#marked;
    const { tags } = this.#style;
    let at = from;
    for (; tags !== undefined && this.#nextMark < marks.length; this.#nextMark++) {
      const { first, last } = marks[this.#nextMark] as Mark;
      const start = starts[first] as number;
      const end = ends[last] as number;
      if (end > to) break;
      if (this.#budget.isDueAfter(4)) yield;
      if (start < from) continue;
      this.add(this.#slice(at, start) + tags.open + this.#slice(start, end) + tags.close);
      at = end;
    }
    this.add(this.#slice(at, to));
  }

  add(piece: string): void {
    this.#budget.hold(piece.length);
    this.#budget.spend(piece.length >>> 6);
    if (this.#pieces.push(piece) === 512) this.#batches.push(this.#pieces.splice(0).join(''));
  }

  result(): string {
    return unshared([...this.#batches, ...this.#pieces].join(''));
  }

  #slice(from: number, to: number): string {
    const slice = this.#marked.text.slice(from, to);
    return this.#style.summary === undefined ? slice : slice.replace(blanks, ' ');
  }
}
