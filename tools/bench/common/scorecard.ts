import { say } from './program.ts';

export type Format = (value: number) => string;

export interface Target {
  text: string;
  isMet: boolean;
}

/**
 * A table of figures beside their targets. It prints each line at once, because a run is long and
 * may be interrupted, so its columns have fixed widths.
 */
export class Scorecard {
  #columns;
  #title = '';
  /** The last figure that was not indented. Indented ones are its details. */
  #topic = '';
  #missed: string[] = [];
  #targets = 0;

  /** @param columns the width of each column by its name; "target" and "met" follow */
  constructor(columns: Record<string, number>) {
    this.#columns = Object.entries({ ...columns, target: 16, met: 3 });
  }

  section(title: string) {
    this.#title = title;
    say(`\n${title}\n`);
    this.#print(this.#columns.map(([name]) => name));
    this.#print(this.#columns.map(([, width]) => '-'.repeat(width)));
  }

  /** @param target what `atMost` or `atLeast` returns, or null for a figure without a target */
  add(cells: string[], target: Target | null = null) {
    const [name = ''] = cells;
    const isDetail = name.startsWith(' ');
    if (!isDetail) this.#topic = name;
    if (target === null) return this.#print(cells);
    this.#targets++;
    if (!target.isMet)
      this.#missed.push(`${this.#title}: ${this.#topic}${isDetail ? `: ${name.trim()}` : ''}`);
    const padded = this.#columns.slice(0, -2).map((_, i) => cells[i] ?? '');
    this.#print([...padded, target.text, target.isMet ? 'yes' : 'NO']);
  }

  summarize() {
    if (this.#targets === 0) return say('');
    say(`\n${this.#targets - this.#missed.length} of ${this.#targets} targets are met.`);
    for (const missed of this.#missed) say(`Missed: ${missed}`);
  }

  #print(cells: string[]) {
    say(`| ${this.#columns.map(([, width], i) => (cells[i] ?? '').padEnd(width)).join(' | ')} |`);
  }
}

export function atMost(value: number, limit: number, format: Format = ratio): Target {
  return { text: `<= ${format(limit)}`, isMet: value <= limit };
}

export function atLeast(value: number, limit: number, format: Format = ratio): Target {
  return { text: `>= ${format(limit)}`, isMet: value >= limit };
}

export function ratio(value: number) {
  return `${value.toFixed(2)}x`;
}

export function milliseconds(ms: number) {
  return `${ms.toFixed(ms < 1 ? 3 : 1)} ms`;
}

export function microseconds(value: number) {
  return `${value.toFixed(1)} µs`;
}
