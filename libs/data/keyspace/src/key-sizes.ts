import type { DatabaseReader } from './database-reader.ts';
import { hugeValueOf } from './disk/large/huge-keys.ts';
import type { HugeValue } from './disk/large/huge-keys.ts';
import { storedOf } from './disk/stored-table.ts';
import { packedKind } from './entries/entry.ts';
import { newestRevision } from './revision.ts';
import type { Revision } from './revision.ts';
import { keyUsage } from './table/key-usage.ts';
import { heapKeyBytes, heapValueBytes } from './table/table-memory.ts';
import { lengthOf } from './types/value-types.ts';

/** How large the keys of a database are. No method counts as an access. */
export class KeySizes {
  readonly #database: DatabaseReader;

  constructor(database: DatabaseReader) {
    this.#database = database;
  }

  /**
   * Estimated memory of a visible key with its value, in bytes; undefined if it does not exist.
   *
   * @param rules the revision whose formula applies
   */
  memoryOf(key: string, rules: Revision = newestRevision): number | undefined {
    const value = this.#database.peek(key);
    if (value === undefined) return undefined;
    return keyUsage(rules, key, value, this.#database.deadline(key) !== null);
  }

  /** About what a key adds to `Keyspace.contentBytes`, or 0. It loads no large value. */
  contentBytesOf(key: string): number {
    if (!this.#database.has(key)) return 0;
    const table = this.#database.contents;
    const unloaded = storedOf(table)?.unloadedValue ?? null;
    if (unloaded !== null) return key.length + unloaded.bytes;
    const onHeap = table.stored === null ? this.heapMemoryOf(key) : 0;
    return Math.max(this.memoryOf(key) ?? 0, onHeap);
  }

  /** The memory that a key takes on the JavaScript heap; 0 for a small key with a small value. */
  heapMemoryOf(key: string): number {
    if (!this.#database.has(key)) return 0;
    const { heapValue } = this.#database.contents.cursor;
    return heapKeyBytes(key) + (heapValue === null ? 0 : heapValueBytes(heapValue));
  }

  /**
   * The type and size of a key's value, without loading it. Undefined unless the data are on disk
   * and the value is huge. It differs between nodes.
   */
  hugeValue(key: string): HugeValue | undefined {
    const value = storedOf(this.#database.contents)?.large.huge.get(key);
    return value !== undefined && this.#database.has(key) ? value : undefined;
  }

  /** Works like {@link hugeValue} by the content, so the result is the same on every member. */
  hugeContent(key: string): HugeValue | undefined {
    const table = this.#database.contents;
    if (!this.#database.has(key) || table.cursor.kind === packedKind) return undefined;
    return hugeValueOf(table.valueOf(key));
  }

  /**
   * The elements of a visible collection, for statistics; otherwise 0. It loads no large value, and
   * takes Infinity for one whose record cannot tell.
   */
  estimatedElements(key: string): number {
    if ((this.#database.typeOf(key) ?? 'string') === 'string') return 0;
    const table = this.#database.contents;
    const unloaded = storedOf(table)?.unloadedValue ?? null;
    return unloaded === null ? lengthOf(table.valueOf(key)) : (unloaded.length ?? Infinity);
  }
}
