import { NameMap, packedUsageBytes } from '@kiwi/datatypes';
import type { Section } from '@kiwi/runs';
import { typeWithTag } from '../../types/value-types.ts';
import type { ReadonlyValue, ValueType } from '../../value.ts';
import { encodeLargeReference, readLargeReference } from '../format/key-record.ts';
import type { LargeReference } from '../format/key-record.ts';
import type { PartSink } from './part-records.ts';

/**
 * The most that commands let a value grow if it moves between disk and memory as a whole. It is the
 * same for all members, whatever their budgets.
 */
export const wholeValueBytesMax = 64 * 1024 * 1024;

const hugeBytesMin = wholeValueBytesMax / 8;
/** No form of a huge value is as small as this. The content of a small one is slow to measure. */
const surelySmallBytes = hugeBytesMin / 64;
/** The records come before those of all parts. Each has a key and a copy of its reference. */
const hugePlace = -1;

/** A value of at least an eighth of {@link wholeValueBytesMax}. */
export interface HugeValue {
  readonly type: ValueType;
  /** The memory that it takes when all of it is loaded. */
  readonly bytes: number;
}

/** Judges a collection by its content, so the result is the same on every member. */
export function hugeValueOf(value: ReadonlyValue | undefined): HugeValue | undefined {
  if (typeof value !== 'object' || value.memoryBytes < surelySmallBytes) return undefined;
  const bytes = packedUsageBytes(value);
  return bytes < hugeBytesMin ? undefined : { type: value.type, bytes };
}

/** Writes the record of a key if its value is huge. Returns whether it is. */
export function writeIfHuge(parts: PartSink, key: string, reference: LargeReference): boolean {
  if (reference.bytes < hugeBytesMin) return false;
  const encoded = encodeLargeReference(reference);
  const { bytes, from } = parts.put(hugePlace, key, encoded.length);
  bytes.set(encoded, from);
  return true;
}

/**
 * The keys of a table with huge values. A node checks commands against the limits of size when they
 * arrive, and this list lets it do so without reading their keys from disk.
 */
export class HugeKeys {
  readonly #parts: Section;
  /** Null until somebody asks. */
  #known: NameMap<LargeReference> | null = null;

  constructor(parts: Section) {
    this.#parts = parts;
  }

  get(key: string): HugeValue | undefined {
    const found = this.#all.get(key);
    if (found === undefined) return undefined;
    return { type: typeWithTag(found.tag), bytes: found.bytes };
  }

  /** The size of the largest huge value of a type, or 0. */
  largestBytes(type: ValueType): number {
    let largest = 0;
    this.#all.forEach(({ tag, bytes }) => {
      if (typeWithTag(tag) === type) largest = Math.max(largest, bytes);
    });
    return largest;
  }

  forEach(visit: (key: string, bytes: number) => void): void {
    this.#all.forEach(({ bytes }, key) => visit(key, bytes));
  }

  /** The record of a key says this from now on. */
  add(key: string, reference: LargeReference): void {
    if (writeIfHuge(this.#parts, key, reference)) this.#known?.set(key, reference);
  }

  /** The record of a key has said this until now. */
  remove(key: string, { bytes }: LargeReference): void {
    if (bytes < hugeBytesMin) return;
    this.#parts.delete(hugePlace, key);
    this.#known?.delete(key);
  }

  get #all(): NameMap<LargeReference> {
    if (this.#known !== null) return this.#known;
    const known = new NameMap<LargeReference>();
    this.#parts.scan(hugePlace, '', ({ place, key, bytes, from }) => {
      if (place === hugePlace) known.set(key, readLargeReference(bytes, from));
      return place === hugePlace;
    });
    return (this.#known = known);
  }
}
