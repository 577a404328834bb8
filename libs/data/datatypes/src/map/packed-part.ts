import { stringBytes } from '../memory/heap-bytes.ts';
import {
  endOf,
  findElement,
  putElement,
  readElement,
  spliceElement,
  startOf,
  writeElements,
} from '../string/element-bytes.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { PackedBytes } from '../string/packed-bytes.ts';
import { elementAt, endAt, packedLength } from '../string/packed-elements.ts';
import type { Workspace } from '../string/workspace.ts';
import type { EntriesPart } from './map-part.ts';

/** What a reply lists of each entry. */
export type EntryItems = 'fields' | 'values' | 'both';

/**
 * The entries of a small map in packed form: key, value, key, value and so on (see `packElements`).
 * A lookup goes through all entries. For a few entries this is as fast as a table and takes a
 * fraction of the memory.
 */
export class PackedPart extends PackedBytes implements EntriesPart<string> {
  epoch = 0;
  captured: readonly string[] | null = null;
  retired = 0;
  size: number;

  constructor(content: string | Workspace = '', size = 0) {
    super(content);
    this.size = size;
  }

  get index(): number {
    return 0;
  }

  /** Bytes of memory. */
  get bytes(): number {
    return stringBytes(this.byteLength);
  }

  get(key: string): string | undefined {
    const at = this.findValue(key);
    return at < 0 ? undefined : readElement(this.read().bytes, at);
  }

  has(key: string): boolean {
    return this.findValue(key) >= 0;
  }

  set(key: string, value: string): this {
    this.put(key, value);
    return this;
  }

  /** Inserts or replaces a value. Returns the previous length, or undefined if the key is new. */
  put(key: string, value: string): number | undefined {
    const space = this.edit();
    const at = this.findValue(key);
    if (at < 0) {
      const start = space.splice(space.to, space.to, packedLength(key) + packedLength(value));
      putElement(space.bytes, putElement(space.bytes, start, key), value);
      this.size++;
      return undefined;
    }
    const end = endOf(space.bytes, at);
    const length = end - startOf(space.bytes, at);
    spliceElement(space, at, end, value);
    return length;
  }

  delete(key: string): boolean {
    const at = this.findValue(key);
    if (at < 0) return false;
    const space = this.edit();
    space.splice(at - packedLength(key), endOf(space.bytes, at), 0);
    this.size--;
    return true;
  }

  /** Returns false if the key does not exist. */
  writeValue(key: string, sink: ElementSink): boolean {
    const at = this.findValue(key);
    if (at >= 0) writeElements(this.read(), at, 1, sink);
    return at >= 0;
  }

  writeAll(items: EntryItems, sink: ElementSink): void {
    const space = this.read();
    const from = items === 'values' ? endOf(space.bytes, space.from) : space.from;
    if (items === 'both') writeElements(space, from, 2 * this.size, sink);
    else if (this.size > 0) writeElements(space, from, this.size, sink, 1);
  }

  forEach(visit: (value: string, key: string) => void): void {
    const text = this.toText();
    for (let at = 0; at < text.length;) {
      const valueAt = endAt(text, at);
      visit(elementAt(text, valueAt), elementAt(text, at));
      at = endAt(text, valueAt);
    }
  }

  *keys(): Generator<string, undefined, unknown> {
    for (const [key] of this) yield key;
  }

  *[Symbol.iterator](): Generator<[string, string], undefined, unknown> {
    const text = this.toText();
    for (let at = 0; at < text.length;) {
      const valueAt = endAt(text, at);
      yield [elementAt(text, at), elementAt(text, valueAt)];
      at = endAt(text, valueAt);
    }
  }

  /** The offset of a key's value; -1 if it does not exist. */
  private findValue(key: string): number {
    const at = findElement(this.read(), key, true);
    return at < 0 ? -1 : at + packedLength(key);
  }
}
