import { PageMiss } from '../errors.ts';
import type { StoredRecord } from '../records/record-view.ts';
import type { Section } from '../store/section.ts';

export type Row = [place: number, key: string, value: string];

/** Returns whole numbers below a bound, the same ones for the same seed. */
export function seeded(seed: number): (bound: number) => number {
  let state = Math.imul(seed, 0x9e3779b1);
  return (bound) => {
    state = (state + 0x9e3779b9) | 0;
    let mixed = Math.imul(state ^ (state >>> 16), 0x21f0aaad);
    mixed = Math.imul(mixed ^ (mixed >>> 15), 0x735a2d97);
    return Math.floor((((mixed ^ (mixed >>> 15)) >>> 0) / 2 ** 32) * bound);
  };
}

export function byPosition([aPlace, aKey]: Row, [bPlace, bKey]: Row): number {
  if (aPlace !== bPlace) return aPlace < bPlace ? -1 : 1;
  return aKey < bKey ? -1 : Number(aKey > bKey);
}

export function put(section: Pick<Section, 'put'>, ...[place, key, value]: Row): void {
  const { bytes, from } = section.put(place, key, value.length);
  bytes.write(value, from, 'latin1');
}

export function valueOf(record: StoredRecord | null): string | null {
  return record === null ? null : record.bytes.latin1Slice(record.from, record.to);
}

/** Repeats an operation after each miss. */
export async function retried<T>(operation: () => T): Promise<T> {
  for (let misses = 0; misses < 1000; misses++) {
    try {
      return operation();
    } catch (error) {
      if (!(error instanceof PageMiss)) throw error;
      await error.loaded;
    }
  }
  throw new Error('The operation makes no progress.');
}

/** Scans up to `limit` records. After a miss it goes on behind the last one. */
export async function rowsOf(
  section: Section,
  place = -Infinity,
  key = '',
  limit = Infinity,
): Promise<Row[]> {
  const rows: Row[] = [];
  await retried(() => {
    const last = rows.at(-1);
    section.scan(last?.[0] ?? place, last === undefined ? key : `${last[1]}\0`, (record) => {
      return rows.push([record.place, record.key, valueOf(record) as string]) < limit;
    });
  });
  return rows;
}

/** What a store must contain, in plain maps. */
export class Model {
  readonly #sections = new Map<string, Map<string, Row>>();

  copy(): Model {
    const copy = new Model();
    for (const [name, rows] of this.#sections) copy.#sections.set(name, new Map(rows));
    return copy;
  }

  get(name: string, place: number, key: string): string | null {
    return this.#sections.get(name)?.get(`${place} ${key}`)?.[2] ?? null;
  }

  /** Null deletes. */
  set(name: string, place: number, key: string, value: string | null): void {
    const rows = this.#sections.getOrInsertComputed(name, () => new Map());
    if (value === null) rows.delete(`${place} ${key}`);
    else rows.set(`${place} ${key}`, [place, key, value]);
  }

  drop(name: string): void {
    this.#sections.delete(name);
  }

  rows(name: string, place = -Infinity, key = '', limit = Infinity): Row[] {
    return [...(this.#sections.get(name)?.values() ?? [])]
      .filter((row) => byPosition(row, [place, key, '']) >= 0)
      .sort(byPosition)
      .slice(0, limit);
  }
}
