import { areas, IndexedHash, IndexedSet, IndexedSortedSet } from '@kiwi/datatypes';
import type { Area, ElementStore, Piece, RecentElement, RecordBytes } from '@kiwi/datatypes';
import type { Section, StoredRecord } from '@kiwi/runs';
import { MalformedPage, namedPageError } from '../../pages/page-reader.ts';
import type { IndexedCollection, ValueType } from '../../value.ts';
import type { LeafCache, LeafWriter } from './leaf-cache.ts';

const numbersPerArea = 2 ** 32;
const placesPerValue = 8 * numbersPerArea;
/** A copy holds about this much at a time. */
const batchBytes = 256 * 1024;

export type ElementSection = Pick<Section, 'get' | 'put' | 'delete' | 'scan'>;

/** The places of an indexed value's records. */
export function elementPlaces(id: number): [from: number, to: number] {
  return [id * placesPerValue, (id + 1) * placesPerValue];
}

export function headerPosition(id: number): [place: number, key: string] {
  return [elementPlaces(id)[0], stepOf(id) === 1 ? '' : '\0\0\0\0'];
}

/** The distance between the places of a value. */
function stepOf(id: number): number {
  let step = 1;
  while (((id + 1) * placesPerValue) / step > 2 ** 53) step *= 2;
  return step;
}

/**
 * The records of one indexed value. A place consists of id, area and number. With a high id, a
 * double has no room for the low bits of the number, so the key then begins with the number.
 */
export class ElementRecords implements ElementStore, LeafWriter<Piece> {
  readonly id: number;
  readonly loaded = new Set<Piece>();
  readonly recent: RecentElement;
  readonly #section: ElementSection;
  readonly #cache: LeafCache;
  readonly #step: number;

  constructor(section: ElementSection, cache: LeafCache, id: number) {
    this.#section = section;
    this.#cache = cache;
    this.recent = cache.recent;
    this.id = id;
    this.#step = stepOf(id);
  }

  /** An empty value in these records. `open` turns it into the one that they hold. */
  valueOf(type: ValueType): IndexedCollection {
    if (type === 'hash') return new IndexedHash(this);
    if (type === 'set') return new IndexedSet(this);
    if (type === 'zset') return new IndexedSortedSet(this);
    throw this.missing('part 0');
  }

  get(area: Area, number: number, key: string): RecordBytes | null {
    return this.#section.get(this.#placeOf(area, number), this.#keyOf(number, key));
  }

  put(area: Area, number: number, key: string, content: RecordBytes, formerBytes = 0): void {
    const { bytes, from, to } = content;
    const capacity = this.#section.put(
      this.#placeOf(area, number),
      this.#keyOf(number, key),
      to - from,
      formerBytes,
    );
    // A call of `copy` takes as long as this loop for a few dozen bytes.
    if (to - from > 32) bytes.copy(capacity.bytes, capacity.from, from, to);
    else
      for (let i = from; i < to; i++) capacity.bytes[capacity.from + i - from] = bytes[i] as number;
  }

  delete(area: Area, number: number, key: string, formerBytes = 0): void {
    this.#section.delete(this.#placeOf(area, number), this.#keyOf(number, key), formerBytes);
  }

  scan(
    area: Area,
    from: number,
    visit: (number: number, key: string, content: RecordBytes) => boolean,
    fromKey = '',
  ): void {
    const start = this.#placeOf(area, 0);
    const visitRecord = (record: StoredRecord): boolean => {
      const { key } = record;
      if (this.#step === 1) return visit(record.place - start, key, record);
      return visit(Buffer.from(key.slice(0, 4), 'latin1').readUInt32BE(), key.slice(4), record);
    };
    const end = start + numbersPerArea;
    this.#section.scan(this.#placeOf(area, from), this.#keyOf(from, fromKey), visitRecord, end);
  }

  missing(what: string): unknown {
    return namedPageError(`value ${this.id}`, new MalformedPage(`${what} is missing`));
  }

  keep(piece: Piece, isChanged: boolean): void {
    this.#cache.add(piece, this, isChanged);
  }

  use(piece: Piece, isChanged: boolean): void {
    this.#cache.use(piece, isChanged);
  }

  forget(piece: Piece): void {
    this.#cache.forget(piece);
  }

  release(piece: Piece): void {
    this.#cache.unload(piece);
  }

  makeRoom(): void {
    this.#cache.makeRoom();
  }

  writeLeaf(piece: Piece): void {
    piece.write();
  }

  /** Writes the changed pieces, and unloads all. */
  releaseAll(): void {
    for (const piece of this.loaded) this.release(piece);
  }

  /** Stops following the value, without writing it. */
  forgetAll(): void {
    for (const piece of this.loaded) this.forget(piece);
  }

  copyTo(target: ElementRecords): void {
    this.releaseAll();
    for (const area of Object.values(areas)) {
      for (let number = 0, key = '', capacity = 0; capacity <= 0;) {
        const batch: [number, string, RecordBytes][] = [];
        capacity = batchBytes;
        const visit = (at: number, name: string, { bytes, from, to }: RecordBytes) => {
          const own = Buffer.from(bytes.subarray(from, to)) as typeof bytes;
          batch.push([at, name, { bytes: own, from: 0, to: own.length }]);
          number = at;
          key = `${name}\0`;
          return (capacity -= 200 + name.length + own.length) > 0;
        };
        this.scan(area, number, visit, key);
        for (const [at, name, content] of batch) target.put(area, at, name, content);
      }
    }
  }

  #placeOf(area: Area, number: number): number {
    const start = this.id * placesPerValue + area * numbersPerArea;
    return start + (this.#step === 1 ? number : number - (number % this.#step));
  }

  #keyOf(number: number, key: string): string {
    if (this.#step === 1) return key;
    const bytes = [number >>> 24, (number >>> 16) & 255, (number >>> 8) & 255, number & 255];
    return String.fromCharCode(...bytes) + key;
  }
}
