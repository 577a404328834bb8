import type { Part } from '@kiwi/datatypes';
import type { PageSource } from '@kiwi/runs';
import { latin1Text } from '../arena/bytes.ts';
import { namedPageError, PageReader } from '../pages/page-reader.ts';
import { finish } from '../pages/steps.ts';
import type { Steps } from '../pages/steps.ts';
import { buildCollection, codecWithTag } from '../types/value-types.ts';
import type { IndexedCollection, Value, ValueType } from '../value.ts';

/** The bytes of a part. They are valid until the next read. */
export type PartBytes = (number: number) => Uint8Array | Promise<Uint8Array>;

/** A value of a checkpoint that is stored in parts of its own. It reads them only on request. */
export class LargeValue {
  readonly #partCount: number | (() => number);
  readonly #id: number;
  readonly tag: number;
  readonly bytesOf: PartBytes;
  /** Opens an indexed value, which has no parts. Its reads block. It is null for any other. */
  readonly openIndexed: (() => IndexedCollection) | null;

  /** @param tag that of the collection's codec; 0 for a string */
  constructor(
    id: number,
    tag: number,
    partCount: number | (() => number),
    bytesOf: PartBytes,
    openIndexed: (() => IndexedCollection) | null = null,
  ) {
    this.#id = id;
    this.tag = tag;
    this.#partCount = partCount;
    this.bytesOf = bytesOf;
    this.openIndexed = openIndexed;
  }

  /** It may read. */
  get partCount(): number {
    return typeof this.#partCount === 'number' ? this.#partCount : this.#partCount();
  }

  get type(): ValueType {
    return this.tag === 0 ? 'string' : codecWithTag(this.tag).type;
  }

  /**
   * Reads the whole value into memory.
   *
   * @param run runs long work, in slices if other work must go on
   */
  async load(run: <T>(steps: Steps<T>) => T | Promise<T> = finish): Promise<Value> {
    try {
      if (this.openIndexed !== null) return this.openIndexed().clone();
      if (this.tag === 0) {
        let text = '';
        for (let i = 0; i < this.partCount; i++) text += latin1Text(await this.bytesOf(i));
        return text;
      }
      const codec = codecWithTag(this.tag);
      const parts: Part[] = [];
      for (let i = 0; i < this.partCount; i++) {
        parts.push(await run(codec.readPart(new PageReader(await this.bytesOf(i)), i)));
      }
      return await run(buildCollection(codec, parts));
    } catch (error) {
      throw this.named(error);
    }
  }

  /** Reads one part of a collection. */
  async part(number: number): Promise<Part> {
    try {
      const reader = new PageReader(await this.bytesOf(number));
      return finish(codecWithTag(this.tag).readPart(reader, number));
    } catch (error) {
      throw this.named(error);
    }
  }

  /** Turns an error about its content into one that names this value. */
  named(error: unknown): unknown {
    return namedPageError(`value ${this.#id}`, error);
  }
}

/** The pages of a checkpoint, for reads by name. */
export interface NamedPages extends PageSource {
  names(): Iterable<string>;
  has(page: string): boolean;
  /** The whole page, verified. */
  readPage(page: string): Promise<Uint8Array>;
}

/** A key of a checkpoint. */
export interface StoredKey {
  readonly database: number;
  readonly key: string;
  readonly deadlineMs: number | null;
  readonly value: Value | LargeValue;
}

export type KeyBatches = AsyncGenerator<readonly StoredKey[], void, undefined>;
