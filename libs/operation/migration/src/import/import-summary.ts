import { describeLacking, storedIndexes } from '@kiwi/commands';
import type { LackingData } from '@kiwi/commands';
import { counted, sumOf } from '@kiwi/kernel';

/** The summary shows this many names for each reason. */
const examplesMax = 100;
/** A key that exists is no surprise, and a repeated import meets all of them. */
const existingExamplesMax = 5;

export const keyExists = 'the key exists; --replace overwrites';
export const damaged = 'the value is damaged';

interface Skipped {
  count: number;
  readonly examples: string[];
}

/** Counts what was imported, and what was not and why. */
export class ImportSummary {
  imported = 0;
  /** The search indexes that were created. */
  indexes = 0;
  /** How long the import has taken. */
  seconds = 0;
  /** Keys whose deadline has passed. Nothing is lost with them. */
  expired = 0;
  /** The offset of the last key up to which Kiwi has answered all. Null before the first. */
  position: number | null = null;
  readonly notes = new Set<string>();
  readonly #skipped = new Map<string, Skipped>();
  /** What the user has chosen to do without, by its kind. It does not count as skipped. */
  readonly #leftOut = new Map<string, Skipped>();

  get skipped(): number {
    return sumOf(this.#skipped.values(), ({ count }) => count);
  }

  skip(reason: string, name: string): void {
    count(this.#skipped, reason, name);
  }

  leaveOut({ what, keys }: LackingData): void {
    if (keys.length === 0) this.notes.add(`Left out ${what}, which Kiwi lacks.`);
    for (const key of keys) count(this.#leftOut, `${what}, which Kiwi lacks`, nameOf(key));
  }

  /** Describes the result for people, with one line for each fact. */
  text(): string {
    const { seconds, expired } = this;
    const perSecond = Math.round(this.imported / Math.max(seconds, 0.001));
    const lines = [
      `Imported ${counted(this.imported, 'key')} in ${seconds.toFixed(1)} s (${perSecond} per second).`,
    ];
    if (this.indexes > 0) {
      lines.push(`Created ${this.indexes} search ${this.indexes === 1 ? 'index' : 'indexes'}.`);
    }
    if (expired > 0) {
      lines.push(
        `Left out ${counted(expired, 'key')} that ${expired === 1 ? 'has' : 'have'} expired.`,
      );
    }
    lines.push(
      ...this.notes,
      ...linesOf('Left out', this.#leftOut),
      ...linesOf('Not imported', this.#skipped),
    );
    return `${lines.join('\n')}\n`;
  }
}

function count(reasons: Map<string, Skipped>, reason: string, name: string): void {
  const skipped = reasons.getOrInsert(reason, { count: 0, examples: [] });
  skipped.count++;
  const shownMax = reason === keyExists ? existingExamplesMax : examplesMax;
  if (skipped.examples.length < shownMax) skipped.examples.push(name);
}

function linesOf(title: string, reasons: ReadonlyMap<string, Skipped>): string[] {
  return [...reasons].map(([reason, { count: all, examples }]) => {
    const more = all > examples.length ? ', …' : '';
    return `${title}: ${all} (${reason}): ${examples.join(', ')}${more}`;
  });
}

/** Says why an import stops at data of a type that Kiwi lacks. */
export function lackingText(lacking: LackingData): string {
  if (lacking.remedy) return `${describeLacking(lacking)}. ${lacking.remedy}.`;
  const text = `${describeLacking(lacking)}, which Kiwi lacks. --skip-unsupported goes on without such data.`;
  if (lacking.what !== storedIndexes) return text;
  return `${text} Then send FT.CREATE yourself, or import the running server, which can describe them.`;
}

/** Quotes and shortens a key for a message, because keys can be binary. */
export function nameOf(key: string): string {
  return JSON.stringify(key.length > 60 ? `${key.slice(0, 60)}…` : key);
}
