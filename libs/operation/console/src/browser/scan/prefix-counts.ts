import { bytes, plural } from '../view/format.ts';

const separator = ':';
const prefixesMax = 10_000;
const segmentLengthMax = 256;
const rowsMax = 100;

export interface Totals {
  keys: number;
  bytes: number;
  /** The number of keys whose size the user may not read. */
  unmeasured: number;
}

type Row = readonly [name: string, totals: Totals];

const none = (): Totals => ({ keys: 0, bytes: 0, unmeasured: 0 });
const byName = ([a]: Row, [b]: Row): number => (a < b ? -1 : 1);

/** One level of the tree. It counts any number of keys in bounded memory. */
export class PrefixCounts {
  readonly total = none();
  readonly #start: number;
  readonly #prefixes = new Map<string, Totals>();
  readonly #keys = new Map<string, Totals>();

  constructor(prefix: string) {
    this.#start = prefix.length;
  }

  add(key: string, size: number | null): void {
    const totals = { keys: 1, bytes: size ?? 0, unmeasured: size === null ? 1 : 0 };
    addTo(this.total, totals);
    const end = key.indexOf(separator, this.#start);
    if (end < 0 || end - this.#start > segmentLengthMax) {
      if (this.#keys.size < rowsMax) this.#keys.set(key, totals);
      return;
    }
    // A prefix is counted from its first key on or never, so no row has too low a count.
    const prefix = key.slice(0, end + 1);
    const known = this.#prefixes.get(prefix);
    if (known !== undefined) addTo(known, totals);
    else if (this.#prefixes.size < prefixesMax) this.#prefixes.set(prefix, totals);
  }

  /** The open prefixes and those with the most keys, the first keys, and the sum of the rest. */
  rows(open: ReadonlySet<string>): { prefixes: Row[]; keys: Row[]; rest: Totals } {
    const prefixes = [...this.#prefixes]
      .sort(([, a], [, b]) => b.keys - a.keys)
      .filter(([prefix], rank) => rank < rowsMax || open.has(prefix))
      .sort(byName);
    const keys = [...this.#keys].sort(byName);
    const rest = { ...this.total };
    for (const [, totals] of [...prefixes, ...keys]) addTo(rest, totals, -1);
    return { prefixes, keys, rest };
  }
}

function addTo(sum: Totals, part: Totals, sign = 1): void {
  sum.keys += sign * part.keys;
  sum.bytes += sign * part.bytes;
  sum.unmeasured += sign * part.unmeasured;
}

/** `12 keys · 3 KiB`. A figure that lacks something begins with `≥`. */
export function totalsText(totals: Totals, isComplete: boolean): string {
  const keys = `${isComplete ? '' : '≥ '}${plural(totals.keys, 'key')}`;
  if (totals.unmeasured === totals.keys) return keys;
  return `${keys} · ${isComplete && totals.unmeasured === 0 ? '' : '≥ '}${bytes(totals.bytes)}`;
}
