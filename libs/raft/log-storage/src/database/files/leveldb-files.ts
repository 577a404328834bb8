import { maskedCrc32c } from './crc32c.ts';

/**
 * Reads the numbers and strings of LevelDB's formats. Throws RangeError when it reaches the end.
 */
class VarintReader {
  readonly #bytes: Buffer;
  #position: number;

  constructor(bytes: Buffer, position = 0) {
    this.#bytes = bytes;
    this.#position = position;
  }

  get position(): number {
    return this.#position;
  }

  get isAtEnd(): boolean {
    return this.#position >= this.#bytes.length;
  }

  /** Exact below 2^53. */
  varint(): number {
    let value = 0;
    for (let scale = 1; ; scale *= 128) {
      const byte = this.#bytes.readUInt8(this.#position++);
      value += (byte & 127) * scale;
      if (byte < 128) return value;
    }
  }

  skip(bytes: number): void {
    this.#position += bytes;
  }

  /** Skips a length and this number of bytes. */
  skipString(): void {
    const bytes = this.varint();
    this.#position += bytes;
  }
}

/*
 * LevelDB's log format (doc/log_format.md of LevelDB): blocks of 32 KiB that hold fragments. No
 * fragment spans two blocks.
 *
 *   0        4        6      7
 *   +--------+--------+------+----------+
 *   | crc32c | length | type | data ... |
 *   +--------+--------+------+----------+
 *
 * The masked crc32c covers type and data. Numbers are little-endian. Types: 1 whole record, 2 its
 * first part, 3 a middle part, 4 its last part.
 */
const blockBytes = 32 * 1024;
const headerBytes = 7;
const fragment = { whole: 1, first: 2, last: 4 } as const;

export interface LogFileFaults {
  /** Position of damage that is followed by more records, or null. */
  readonly damagedAt: number | null;
  /** Position of an incomplete record at the end, or null. */
  readonly tornAt: number | null;
}

/**
 * Reads a `.log` or `MANIFEST` file in chunks of any size. It keeps only the current record,
 * because a MANIFEST grows for as long as its database stays open.
 *
 * Invalid bytes at the end are not damage, because a crash leaves an unacknowledged write in this
 * state. LevelDB, with the options of `level`, also skips invalid bytes in the middle and continues
 * after them.
 */
export class LogFileReader {
  readonly #onRecord: (record: Buffer) => void;
  /** The bytes from `#offset` on, which is the start of a block. */
  #rest: Buffer = Buffer.alloc(0);
  #offset = 0;
  #parts: Buffer[] = [];
  #suspectAt: number | null = null;
  #isDamaged = false;
  #wholeTo = 0;

  /** @param onRecord receives the records before the first damage */
  constructor(onRecord: (record: Buffer) => void) {
    this.#onRecord = onRecord;
  }

  write(chunk: Buffer): void {
    this.#rest = Buffer.concat([this.#rest, chunk]);
    // The last block waits for `end`, even if it is full.
    while (this.#rest.length > blockBytes) {
      this.#readBlock(this.#rest.subarray(0, blockBytes));
      this.#rest = this.#rest.subarray(blockBytes);
      this.#offset += blockBytes;
    }
  }

  end(): LogFileFaults {
    const isCut = this.#readBlock(this.#rest) < this.#rest.length || this.#parts.length > 0;
    if (this.#isDamaged) return { damagedAt: this.#suspectAt, tornAt: null };
    return { damagedAt: null, tornAt: this.#suspectAt ?? (isCut ? this.#wholeTo : null) };
  }

  /** Returns the position after which no header fits. */
  #readBlock(bytes: Buffer): number {
    let position = 0;
    while (position + headerBytes <= bytes.length && !this.#isDamaged) {
      const end = position + headerBytes + bytes.readUInt16LE(position + 4);
      const type = bytes.readUInt8(position + 6);
      const fits = type >= fragment.whole && type <= fragment.last && end <= bytes.length;
      if (!fits || bytes.readUInt32LE(position) !== maskedCrc32c(bytes, position + 6, end)) {
        this.#suspectAt ??= this.#offset + position;
        // The length may be wrong too, so the next fragment may begin anywhere.
        position++;
        continue;
      }
      const begins = type === fragment.whole || type === fragment.first;
      if (this.#suspectAt !== null) this.#isDamaged = begins;
      else {
        if (begins) this.#parts = [];
        this.#parts.push(bytes.subarray(position + headerBytes, end));
        if (type === fragment.whole || type === fragment.last) {
          this.#onRecord(Buffer.concat(this.#parts.splice(0)));
          this.#wholeTo = this.#offset + end;
        }
      }
      position = end;
    }
    return position;
  }
}

/** The files that LevelDB currently uses. */
export interface LiveFiles {
  /** The oldest `.log` file whose content is not in tables yet. */
  logNumber: number;
  /** Sizes in bytes by table number. */
  readonly tables: Map<number, number>;
}

/** Field numbers of an edit in a MANIFEST (db/version_edit.cc of LevelDB). */
const field = {
  comparator: 1,
  logNumber: 2,
  nextFileNumber: 3,
  lastSequence: 4,
  compactPointer: 5,
  deletedFile: 6,
  newFile: 7,
  previousLogNumber: 9,
} as const;

/** Applies an edit of a MANIFEST. Returns false when it cannot be decoded. */
export function applyEdit(live: LiveFiles, edit: Buffer): boolean {
  const reader = new VarintReader(edit);
  while (!reader.isAtEnd) {
    switch (reader.varint()) {
      case field.comparator:
        reader.skipString();
        break;
      case field.logNumber:
        live.logNumber = reader.varint();
        break;
      case field.nextFileNumber:
      case field.lastSequence:
      case field.previousLogNumber:
        reader.varint();
        break;
      case field.compactPointer:
        reader.varint();
        reader.skipString();
        break;
      case field.deletedFile:
        reader.varint();
        live.tables.delete(reader.varint());
        break;
      case field.newFile: {
        reader.varint();
        const number = reader.varint();
        live.tables.set(number, reader.varint());
        reader.skipString();
        reader.skipString();
        break;
      }
      default:
        return false;
    }
  }
  return true;
}

/*
 * LevelDB's table format (doc/table_format.md of LevelDB):
 *
 *   data block ..., filter block, metaindex block, index block, footer
 *
 * Its compression (1 byte) and the masked crc32c of both (4 bytes) follow each block. The footer
 * holds the positions of metaindex and index, and ends with a magic number. These two hold the
 * positions of the other blocks.
 */
const footerBytes = 48;
const magic = Buffer.from('57fb808b247547db', 'hex');
const trailerBytes = 5;
const uncompressed = 0;

interface Place {
  readonly offset: number;
  readonly bytes: number;
}

/**
 * Position of the first block that does not match its checksum, or null. LevelDB, with the options
 * of `level`, does not check this.
 */
export function firstDamageOfTable(file: Buffer): number | null {
  const footerAt = file.length - footerBytes;
  if (footerAt < 0 || !file.subarray(-magic.length).equals(magic)) return Math.max(0, footerAt);
  const footer = new VarintReader(file, footerAt);
  for (const directory of [placeIn(footer), placeIn(footer)]) {
    if (!isBlockWhole(file, directory)) return directory.offset;
    // Kiwi's logs are not compressed. For a compressed index, only its own checksum can be checked.
    if (file.readUInt8(directory.offset + directory.bytes) !== uncompressed) continue;
    for (const place of placesInBlock(file, directory)) {
      if (!isBlockWhole(file, place)) return place.offset;
    }
  }
  return null;
}

function placeIn(reader: VarintReader): Place {
  const offset = reader.varint();
  return { offset, bytes: reader.varint() };
}

function isBlockWhole(file: Buffer, { offset, bytes }: Place): boolean {
  const end = offset + bytes;
  if (end + trailerBytes > file.length) return false;
  return file.readUInt32LE(end + 1) === maskedCrc32c(file, offset, end + 1);
}

/**
 * An entry consists of the number of shared bytes, own bytes and value bytes, the own part of the
 * key, and the value. The restart points follow, 4 bytes each, and their number.
 */
function placesInBlock(file: Buffer, { offset, bytes }: Place): readonly Place[] {
  const block = file.subarray(offset, offset + bytes);
  const restarts = block.readUInt32LE(bytes - 4);
  const reader = new VarintReader(block.subarray(0, bytes - 4 - 4 * restarts));
  const places: Place[] = [];
  while (!reader.isAtEnd) {
    reader.varint();
    const keyBytes = reader.varint();
    reader.varint();
    reader.skip(keyBytes);
    places.push(placeIn(reader));
  }
  return places;
}
