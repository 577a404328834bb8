import type { Latin1Buffer } from '../records/bytes.ts';
import { compare, RecordView } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';
import { checksumBytes, isSealed, seal, seedOf, summaryIndex } from './checksum.ts';
import { isAmbiguous } from './separator.ts';
import type { Page } from './page.ts';

/** A row locates a block (4 bytes), its first fingerprint (2) and its separator key (4). */
const rowBytes = 10;
export const pageRecordsMax = 0xffff;
/** A fingerprint covers only so many bytes at the end of a key. */
const hashedBytesMax = 256;

/** A search looks this far to both sides of its guess, before it takes all blocks. */
const guessedBlocks = 4;

/** A hash of 16 bits over place and key. */
export function fingerprintOf(record: Position): number {
  const { place, bytes, keyFrom, from } = record;
  let hash = Math.imul(place | 0, 0x9e3779b1) ^ Math.imul((place / 2 ** 32) | 0, 0x85ebca6b);
  for (let at = Math.max(keyFrom, from - hashedBytesMax); at < from; at++) {
    hash = Math.imul(hash ^ (bytes[at] as number), 0x01000193);
  }
  return Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d) >>> 16;
}

/** What a summary says about one block. */
export interface BlockStart {
  readonly place: number;
  readonly separatorKey: string;
  readonly offset: number;
  readonly firstRecord: number;
}

export function summaryBytesOf(blocks: readonly BlockStart[], records: number): number {
  const keyBytes = blocks.reduce((sum, { separatorKey }) => sum + separatorKey.length, 0);
  return (
    8 * blocks.length + rowBytes * (blocks.length + 1) + 2 * records + keyBytes + checksumBytes
  );
}

/**
 * Fills `bytes` with a summary: the first place of each block, a row for each block and one for
 * their end, the fingerprints, the separator keys, and a checksum.
 */
export function writeSummary(
  bytes: Latin1Buffer,
  page: Page,
  blocks: readonly BlockStart[],
  fingerprints: Uint16Array,
): void {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const { records } = page;
  let row = 8 * blocks.length;
  const fingerprintsAt = row + rowBytes * (blocks.length + 1);
  let keyAt = fingerprintsAt + 2 * records;
  blocks.forEach(({ place }, index) => view.setFloat64(8 * index, place, true));
  for (const block of [
    ...blocks,
    { offset: page.summaryAt, firstRecord: records, separatorKey: '' },
  ]) {
    view.setUint32(row, block.offset, true);
    view.setUint16(row + 4, block.firstRecord, true);
    view.setUint32(row + 6, keyAt, true);
    if (block.separatorKey !== '') keyAt += bytes.latin1Write(block.separatorKey, keyAt);
    row += rowBytes;
  }
  for (let i = 0; i < records; i++) {
    view.setUint16(fingerprintsAt + 2 * i, fingerprints[i] as number, true);
  }
  seal(bytes, 0, keyAt, seedOf(page.number, summaryIndex));
}

/** Says which block of a page may hold a record. It works on the bytes as they are stored. */
export class Summary {
  readonly page: Page;
  readonly #view: DataView;
  readonly #rowsAt: number;
  readonly #fingerprintsAt: number;
  readonly #separator = new RecordView();

  /** @throws StorageError `KIWI_CHECKPOINT_CORRUPT` */
  constructor(page: Page, bytes: Latin1Buffer) {
    if (!isSealed(bytes, 0, bytes.length, seedOf(page.number, summaryIndex))) {
      throw page.damagedAt(page.summaryAt, 'its summary');
    }
    this.page = page;
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#rowsAt = 8 * page.blocks;
    this.#fingerprintsAt = this.#rowsAt + rowBytes * (page.blocks + 1);
    this.#separator.bytes = bytes;
  }

  get bytes(): Uint8Array {
    return this.#separator.bytes;
  }

  /** Where a block begins, and the one before it ends. */
  offsetOf(block: number): number {
    return this.#view.getInt32(this.#rowsAt + rowBytes * block, true);
  }

  /** The end of the blocks from `first` on that fit into `bytes`. The first one always counts. */
  endOfRead(first: number, bytes: number): number {
    const limit = this.offsetOf(first) + bytes;
    let end = first + 1;
    while (end < this.page.blocks && this.offsetOf(end + 1) <= limit) end++;
    return end;
  }

  /** The last block whose separator is not after the target, or else the first one. */
  blockOf(target: Position): number {
    const { place } = target;
    const view = this.#view;
    const { blocks, separator, lastPlace } = this.page;
    // Places are mostly hashes. A guess then saves the waits for memory of a binary search.
    const guess = ((place - separator.place) / (lastPlace - separator.place)) * blocks;
    let low = Math.max(0, Math.min(guess | 0, blocks - 1) - guessedBlocks);
    let high = Math.min(low + 2 * guessedBlocks, blocks - 1);
    if (low > 0 && view.getFloat64(8 * low, true) >= place) {
      low = 0;
      high = blocks - 1;
    } else if (view.getFloat64(8 * high, true) <= place) high = blocks - 1;
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      const first = view.getFloat64(8 * middle, true);
      if (first === place ? compare(this.#separatorOf(middle), target) > 0 : first > place)
        high = middle - 1;
      else low = middle;
    }
    return low;
  }

  /** No record of a block has a lower place. */
  placeOf(block: number): number {
    return this.#view.getFloat64(8 * block, true);
  }

  /** Tells whether the target may also be in the block before this one. */
  mayPrecede(block: number, target: Position): boolean {
    if (block === 0 || this.#view.getFloat64(8 * block, true) !== target.place) return false;
    return isAmbiguous(this.#separatorOf(block), target);
  }

  /** The number within the page of a block's first record. */
  firstRecordOf(block: number): number {
    return this.#view.getUint16(this.#rowsAt + rowBytes * block + 4, true);
  }

  fingerprintAt(record: number): number {
    return this.#view.getUint16(this.#fingerprintsAt + 2 * record, true);
  }

  hasFingerprint(block: number, fingerprint: number): boolean {
    const view = this.#view;
    const row = this.#rowsAt + rowBytes * block;
    const end = this.#fingerprintsAt + 2 * view.getUint16(row + rowBytes + 4, true);
    let at = this.#fingerprintsAt + 2 * view.getUint16(row + 4, true);
    // Every new key asks each run, so the loop takes two fingerprints at a time.
    for (; at + 2 < end; at += 4) {
      const both = view.getInt32(at, true);
      if ((both & 0xffff) === fingerprint || both >>> 16 === fingerprint) return true;
    }
    return at < end && view.getUint16(at, true) === fingerprint;
  }

  /**
   * Checks the block that begins at `bytes[at]`, and returns its end.
   *
   * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`
   */
  verify(block: number, bytes: Buffer, at: number): number {
    const offset = this.offsetOf(block);
    const end = at + this.offsetOf(block + 1) - offset;
    if (isSealed(bytes, at, end, seedOf(this.page.number, block))) return end;
    throw this.page.damagedAt(offset, `block ${block}`);
  }

  #separatorOf(block: number): Position {
    const row = this.#rowsAt + rowBytes * block;
    const separator = this.#separator;
    separator.place = this.#view.getFloat64(8 * block, true);
    separator.keyFrom = this.#view.getInt32(row + 6, true);
    separator.from = this.#view.getInt32(row + rowBytes + 6, true);
    return separator;
  }
}
