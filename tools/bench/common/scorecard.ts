import { say } from './program.ts';

/**
 * A table of figures beside their targets. It prints each line at once, because a run is long and
 * may be interrupted, so its columns have fixed widths.
 */
export class Scorecard {
  #columns;
  #title = '';
  /** The last figure that was not indented. Indented ones are its details. */
  #topic = '';
  #missed = [];
  #targets = 0;

  /** @param columns the width of each column by its name; "target" and "met" follow */
  constructor(columns) {
    this.#columns = Object.entries({ ...columns, target: 16, met: 3 });
  }

  section(title) {
    this.#title = title;
    say(`\n${title}\n`);
    this.#print(this.#columns.map(([name]) => name));
    this.#print(this.#columns.map(([, width]) => '-'.repeat(width)));
  }

  /** @param target what `atMost` or `atLeast` returns, or null for a figure without a target */
  add(cells, target = null) {
    const isDetail = cells[0].startsWith(' ');
    if (!isDetail) this.#topic = cells[0];
    if (target === null) return this.#print(cells);
    this.#targets++;
    if (!target.isMet)
      this.#missed.push(`${this.#title}: ${this.#topic}${isDetail ? `: ${cells[0].trim()}` : ''}`);
    const padded = this.#columns.slice(0, -2).map((_, i) => cells[i]);
    this.#print([...padded, target.text, target.isMet ? 'yes' : 'NO']);
  }

  summarize() {
    if (this.#targets === 0) return say('');
    say(`\n${this.#targets - this.#missed.length} of ${this.#targets} targets are met.`);
    for (const missed of this.#missed) say(`Missed: ${missed}`);
  }

  #print(cells) {
    say(`| ${this.#columns.map(([, width], i) => (cells[i] ?? '').padEnd(width)).join(' | ')} |`);
  }
}

export function atMost(value, limit, format = ratio) {
  return { text: `<= ${format(limit)}`, isMet: value <= limit };
}

export function atLeast(value, limit, format = ratio) {
  return { text: `>= ${format(limit)}`, isMet: value >= limit };
}

export function ratio(value) {
  return `${value.toFixed(2)}x`;
}

export function milliseconds(ms) {
  return `${ms.toFixed(ms < 1 ? 3 : 1)} ms`;
}

export function microseconds(value) {
  return `${value.toFixed(1)} µs`;
}
