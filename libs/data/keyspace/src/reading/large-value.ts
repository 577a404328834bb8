import type { Part } from '@kiwi/datatypes';
import { latin1Text } from '../arena/latin1-buffer.ts';
import { buildCollection, codecWithTag } from '../checkpoint/codecs/collection-codecs.ts';
import { namedPageError } from '../checkpoint/named-page-error.ts';
import { PageReader } from '../checkpoint/page-reader.ts';
import { finish } from '../checkpoint/steps.ts';
import type { Steps } from '../checkpoint/steps.ts';
import type { Value, ValueType } from '../value.ts';

/** The bytes of a part. They are valid until the next read. */
export type PartBytes = (number: number) => Uint8Array | Promise<Uint8Array>;

/** A value of a checkpoint that is stored in parts of its own. It reads them only on request. */
export class LargeValue {
  readonly #partCount: number | (() => number);
  readonly #id: number;
  readonly tag: number;
  readonly bytesOf: PartBytes;

  /** @param tag that of the collection's codec; 0 for a string */
  constructor(id: number, tag: number, partCount: number | (() => number), bytesOf: PartBytes) {
    this.#id = id;
    this.tag = tag;
    this.#partCount = partCount;
    this.bytesOf = bytesOf;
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
