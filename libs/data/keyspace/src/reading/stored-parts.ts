import type { Part } from '@kiwi/datatypes';
import type { Section } from '@kiwi/runs';
import { MalformedPage } from '../checkpoint/page-reader.ts';
import type { LargeReference } from '../disk/format/key-record.ts';
import { partKey, partPlace } from '../disk/format/sections.ts';
import { isPaged, readPagedValue } from '../disk/large/paged-value.ts';
import { PartWriter } from '../disk/large/part-records.ts';
import type { PageableCollection } from '../value.ts';
import { LargeValue } from './large-value.ts';

/** The large values of one table in runs. */
export class StoredParts {
  readonly #section: Section;
  #writer: PartWriter | null = null;
  /** Only one directory is in memory, however many values the caller holds. */
  #open: { readonly id: number; readonly value: PageableCollection } | null = null;

  constructor(section: Section) {
    this.#section = section;
  }

  /** It reads nothing yet. */
  valueOf(reference: LargeReference): LargeValue {
    const { id, tag, parts } = reference;
    if (!isPaged(reference)) return new LargeValue(id, tag, parts, (n) => this.#record(id, n));
    const countParts = () => this.#paged(reference).partCount;
    return new LargeValue(id, tag, countParts, (number) => {
      // The record lacks the present order of the leaves, and a stream's present header.
      const value = this.#paged(reference);
      const content = value.contentOf(value.partAt(number) as Part);
      return Buffer.concat((this.#writer ??= new PartWriter()).encode(value, content));
    });
  }

  #record(id: number, number: number): Uint8Array {
    const record = this.#section.get(partPlace(id, number), partKey(id, number));
    if (record === null) throw new MalformedPage(`part ${number} is missing`);
    return record.bytes.subarray(record.from, record.to);
  }

  #paged(reference: LargeReference): PageableCollection {
    if (this.#open?.id !== reference.id) {
      this.#open = { id: reference.id, value: readPagedValue(this.#section, reference) };
    }
    return this.#open.value;
  }
}
