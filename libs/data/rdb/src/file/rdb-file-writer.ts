import type { IndexedCollection, ReadonlyValue, WalkedValue } from '@kiwi/keyspace';
import { Crc64 } from '../primitives/crc64.ts';
import { RdbWriter } from '../primitives/rdb-writer.ts';
import { writeIndexed } from '../values/indexed-serializer.ts';
import { writeListHead, writeListNode } from '../values/list-serializer.ts';
import { baseVersion } from '../values/rdb-types.ts';
import { packedNodeOf } from '../values/stream-node-codec.ts';
import {
  isLaterStream,
  writeStreamHead,
  writeStreamNode,
  writeStreamTail,
} from '../values/stream-serializer.ts';
import { writeValue } from '../values/value-types.ts';
import { opcodes } from './file-header.ts';

const pieceBytes = 64 * 1024;
const expectedBytesMax = 4 * 1024 * 1024;

/** Names the field after a stream that lacks a part of its state. The field holds the key. */
export const incompleteStreamAux = 'kiwi-incomplete-stream';

/**
 * Writes an RDB file that Redis 7.0 and later load. A hash with field deadlines needs Redis 7.4.
 * A stream loses its idempotent producers, and a consumer gets its released entries, unless the
 * writer keeps whole streams. Such a stream then needs Redis 8.8.
 *
 * `take` returns what was written since the last call. Call it often, because until then everything
 * is in memory.
 */
export class RdbFileWriter {
  #writer = new RdbWriter();
  readonly #checksum = new Crc64();
  #database = -1;
  readonly #hasWholeStreams: boolean;
  /** The keys of the streams that lack a part of their state in the file. */
  readonly incompleteStreams: string[] = [];

  constructor({ hasWholeStreams = false } = {}) {
    this.#hasWholeStreams = hasWholeStreams;
    this.#writer.bytes(`REDIS${String(baseVersion).padStart(4, '0')}`);
  }

  /** Bytes that `take` would return. */
  get length(): number {
    return this.#writer.length;
  }

  /** Information for people and tools. Redis ignores names it does not know. */
  aux(name: string, value: string): void {
    this.#writer.byte(opcodes.aux);
    this.#writer.string(name);
    this.#writer.string(value);
  }

  /** The source code of a library of functions. */
  function(source: string): void {
    this.#writer.byte(opcodes.function);
    this.#writer.string(source);
  }

  /** Tells how many keys follow in a database, so that Redis can reserve memory. */
  sizes(database: number, keys: number, expiring: number): void {
    this.#select(database);
    this.#writer.byte(opcodes.sizes);
    this.#writer.size(keys);
    this.#writer.size(expiring);
  }

  /** Adds a key. `deadlineMs` is null if it does not expire. */
  key(database: number, key: string, value: ReadonlyValue, deadlineMs: number | null): void {
    this.#beginKey(database, key, deadlineMs);
    writeValue(this.#writer, value);
    this.#endKey(key, value);
  }

  /**
   * Adds a key whose value may be larger than the memory.
   *
   * @param onLeaf is awaited after each piece of the value, and may call `take`
   */
  async walkedKey(
    { database, key, deadlineMs }: { database: number; key: string; deadlineMs: number | null },
    value: WalkedValue,
    onLeaf: () => Promise<void>,
  ): Promise<void> {
    this.#beginKey(database, key, deadlineMs);
    if (value.type === 'list') {
      writeListHead(this.#writer, value.leaves.count);
      for await (const leaf of value.leaves) {
        writeListNode(this.#writer, leaf.elements());
        await onLeaf();
      }
      return;
    }
    writeStreamHead(this.#writer, value.rest, value.leaves.count);
    for await (const node of value.leaves) {
      writeStreamNode(this.#writer, packedNodeOf(node));
      await onLeaf();
    }
    this.#writer.isForRedis7 = !this.#hasWholeStreams;
    writeStreamTail(this.#writer, value.rest, value);
    this.#endKey(key, value.rest);
  }

  /** Writes a large hash, set or sorted set. Whenever it yields, the caller may `take` a piece. */
  *indexedKey(
    { database, key, deadlineMs }: { database: number; key: string; deadlineMs: number | null },
    value: IndexedCollection,
  ): Generator<void, void, undefined> {
    this.#beginKey(database, key, deadlineMs);
    const elements = writeIndexed(() => this.#writer, value);
    for (let start = this.length; elements.next().done !== true;) {
      if (this.length - start < pieceBytes) continue;
      yield;
      start = this.length;
    }
  }

  #beginKey(database: number, key: string, deadlineMs: number | null): void {
    this.#select(database);
    if (deadlineMs !== null) {
      this.#writer.byte(opcodes.deadlineMs);
      this.#writer.uint64(BigInt(deadlineMs));
    }
    this.#writer.key = key;
    this.#writer.isForRedis7 = !this.#hasWholeStreams;
  }

  #endKey(key: string, value: ReadonlyValue): void {
    if (this.#hasWholeStreams || !isLaterStream(value)) return;
    this.aux(incompleteStreamAux, key);
    this.incompleteStreams.push(key);
  }

  /** Ends the file and returns its last bytes. */
  end(): Buffer {
    this.#writer.byte(opcodes.end);
    this.#checksum.add(this.#writer.take());
    this.#writer.uint64(this.#checksum.value);
    return this.#writer.take();
  }

  take(): Buffer {
    const written = this.#writer.take();
    this.#checksum.add(written);
    // The next piece is probably about as large.
    this.#writer = new RdbWriter(Math.min(Math.ceil(1.125 * written.length), expectedBytesMax));
    return written;
  }

  #select(database: number): void {
    if (database === this.#database) return;
    this.#database = database;
    this.#writer.byte(opcodes.database);
    this.#writer.size(database);
  }
}
