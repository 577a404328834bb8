import { NameMap } from '@kiwi/datatypes';
import type { Section } from '@kiwi/runs';
import type { HeapValue } from '../../arena/heap-values.ts';
import { heapValueBytes } from '../../memory/table-memory.ts';
import { firstFieldDeadline } from '../../value.ts';
import type { LargeReference } from '../format/key-record.ts';
import { partKey, partPlace } from '../format/sections.ts';
import type { ChangedParts, PartsHome } from './changed-parts.ts';
import { partCountOf, readLargeValue, tagOf } from './part-records.ts';

/** A value that has records of its own. */
interface LargeValue extends PartsHome {
  /** What the record of its key says. */
  reference: LargeReference;
  /** Null while it is not loaded. */
  value: HeapValue | null;
}

/**
 * The values of a table that are too large for the record of their key. A key that changes releases
 * its value. If a key holds that value when the changes are written, it claims the records, so that
 * RENAME and EXPIRE copy nothing. The records of all other released values are deleted.
 */
export class LargeValues {
  lastId: number;
  readonly #name: string;
  readonly #section: Section;
  readonly #changedParts: ChangedParts;
  /** The loaded values of unchanged keys. */
  readonly #held = new NameMap<LargeValue>();
  readonly #released = new Map<number, LargeValue>();
  readonly #releasedByValue = new Map<HeapValue, LargeValue>();

  constructor(name: string, section: Section, changedParts: ChangedParts, lastId: number) {
    this.#name = name;
    this.#section = section;
    this.#changedParts = changedParts;
    this.lastId = lastId;
  }

  /** Reads the value of a key. */
  load(key: string, reference: LargeReference): HeapValue {
    const value = readLargeValue(this.#section, reference);
    const released = this.#released.get(reference.id);
    if (released === undefined) this.#held.set(key, this.#valueOf(reference, value));
    else {
      released.value = value;
      this.#releasedByValue.set(value, released);
    }
    return value;
  }

  /** Must be called before the loaded value of an unchanged key leaves memory. */
  unload(key: string): void {
    const { value } = this.#take(key);
    if (value !== null && typeof value === 'object') {
      this.#changedParts.writeBack(this.#section, value);
    }
  }

  /** A key with a loaded value is about to change. Returns what its record says. */
  release(key: string): LargeReference {
    const large = this.#take(key);
    this.#released.set(large.id, large);
    this.#releasedByValue.set(large.value as HeapValue, large);
    return large.reference;
  }

  /** The same for a key whose value is not loaded. */
  releaseUnloaded(reference: LargeReference): void {
    this.#released.set(reference.id, this.#valueOf(reference, null));
  }

  /** A changed key holds this value. Returns what its record must say. */
  claim(key: string, value: HeapValue): LargeReference {
    const known = this.#releasedByValue.get(value);
    const reference = referenceTo(known?.id ?? ++this.lastId, value);
    const large = known ?? this.#valueOf(reference, value);
    this.#held.set(key, large);
    if (known === undefined) {
      if (typeof value === 'object') this.#changedParts.writeAll(this.#section, large.id, value);
      else this.#changedParts.writer.writeValue(this.#section, large.id, value);
      return reference;
    }
    this.#releasedByValue.delete(value);
    this.#released.delete(large.id);
    this.#deleteParts(large, reference.parts);
    large.reference = reference;
    if (typeof value === 'object') this.#changedParts.add(value, large);
    return reference;
  }

  /** The same for a key whose value is not loaded. */
  claimUnloaded({ id }: LargeReference): void {
    this.#released.delete(id);
  }

  /** Deletes the records of all values that no key has claimed. */
  dropReleased(): void {
    if (this.#released.size === 0) return;
    for (const large of this.#released.values()) {
      const { value } = large;
      if (value !== null && typeof value === 'object') this.#changedParts.forget(value, large);
      this.#deleteParts(large, 0);
    }
    this.#released.clear();
    this.#releasedByValue.clear();
  }

  #deleteParts({ id, reference }: LargeValue, from: number): void {
    for (let number = from; number < reference.parts; number++) {
      this.#section.delete(partPlace(id, number), partKey(id, number));
    }
  }

  #take(key: string): LargeValue {
    const large = this.#held.get(key) as LargeValue;
    this.#held.delete(key);
    return large;
  }

  #valueOf(reference: LargeReference, value: HeapValue | null): LargeValue {
    return { section: this.#name, id: reference.id, reference, value };
  }
}

export function referenceTo(id: number, value: HeapValue): LargeReference {
  return {
    tag: tagOf(value),
    id,
    parts: partCountOf(value),
    bytes: Math.round(heapValueBytes(value)),
    fieldMs: firstFieldDeadline(value),
  };
}
