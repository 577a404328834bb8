import type { ScratchFile } from '@kiwi/kernel';
import { scratchError } from '../errors.ts';
import { checksumOf } from '../format/checksum.ts';
import { allocate, readInt32, writeInt32 } from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import { headBytes, keyLengthAt, lengthAt, roomAt } from './record-head.ts';

/**
 * The chunks of one memtable that have moved to a scratch file. A record there never changes, so
 * its head has a checksum in the place of its room.
 */
export class Overflow {
  readonly #open: () => ScratchFile;
  #file: ScratchFile | null = null;
  #end = 0;
  /** The position of each chunk in the file. */
  readonly #positions = new Map<number, number>();

  constructor(open: () => ScratchFile) {
    this.#open = open;
  }

  /** Writes the records of a chunk. Returns false if the disk refuses them, so they must stay. */
  add(number: number, records: Latin1Buffer): boolean {
    const rooms = new Map<number, number>();
    for (let at = 0; at < records.length;) {
      const capacity = readInt32(records, at + roomAt);
      rooms.set(at, capacity);
      writeInt32(records, at + roomAt, checksumAt(records, at));
      at += headBytes + readInt32(records, at + keyLengthAt) + capacity;
    }
    try {
      (this.#file ??= this.#open()).write(records, this.#end);
    } catch {
      for (const [at, capacity] of rooms) writeInt32(records, at + roomAt, capacity);
      return false;
    }
    this.#positions.set(number, this.#end);
    this.#end += records.length;
    return true;
  }

  /** Returns a copy of one record. @throws StorageError */
  read(number: number, offset: number): Latin1Buffer {
    const position = (this.#positions.get(number) as number) + offset;
    try {
      if (this.#file === null) throw new Error('it is closed');
      const head = allocate(headBytes);
      this.#file.read(head, position);
      const bytes = bytesAt(head, 0);
      if (bytes < headBytes || bytes > this.#end - position) throw new Error('a length is wrong');
      const record = allocate(bytes);
      this.#file.read(record, position);
      if (readInt32(record, roomAt) === checksumAt(record, 0)) return record;
      throw new Error('a checksum is wrong');
    } catch (error) {
      throw scratchError(error);
    }
  }

  close(): void {
    const file = this.#file;
    this.#file = null;
    try {
      file?.close();
    } catch {
      // Nobody needs its content any more.
    }
  }
}

function bytesAt(records: Latin1Buffer, at: number): number {
  const length = Math.max(readInt32(records, at + lengthAt), 0);
  return headBytes + readInt32(records, at + keyLengthAt) + length;
}

function checksumAt(records: Latin1Buffer, at: number): number {
  const ofHead = checksumOf(records, at, at + roomAt, 0);
  return checksumOf(records, at + headBytes, at + bytesAt(records, at), ofHead) | 0;
}
