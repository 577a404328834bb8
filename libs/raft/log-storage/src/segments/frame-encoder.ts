import { crc32 } from 'node:zlib';
import type { HardState } from '@kiwi/raft-core';
import { packr } from '../database/record.ts';
import { frameHeadBytes, frameMagic } from './frame.ts';
import { changeTags, entryKinds, packChange } from './log-change.ts';
import type { EntryHead, LogChange } from './log-change.ts';

/** The longest MessagePack of a number, or of the beginning of an array. */
const itemBytesMax = 9;

/**
 * Builds [frames](./frame.ts) in a buffer that it reuses. It writes the MessagePack of entries and
 * of the hard state itself. Nearly every frame has both, and msgpackr takes longer for them than
 * the system takes for the write.
 */
export class FrameEncoder {
  readonly #kept: Buffer;
  #buffer: Buffer;
  #view: DataView;
  #length = 0;
  #vote: HardState['votedFor'] = null;
  #packedVote = Buffer.from(packr.pack(null));

  /** @param keptBytes a longer frame gets a buffer of its own */
  constructor(keptBytes: number) {
    this.#buffer = this.#kept = Buffer.allocUnsafeSlow(keptBytes);
    this.#view = new DataView(this.#buffer.buffer);
    this.#buffer.set(frameMagic);
  }

  /**
   * Begins a frame with everything but its data, and returns its length with them.
   *
   * @param seed the CRC-32 of the segment's salt
   */
  begin(seed: number, sequence: number, changes: readonly LogChange[], dataBytes: number): number {
    if (this.#buffer !== this.#kept) this.#use(this.#kept);
    this.#length = frameHeadBytes;
    this.#array(changes.length);
    for (const change of changes) {
      if (change.type === 'entries') this.#entries(change.heads);
      else if (change.type === 'hardState') this.#hardState(change.hardState);
      else this.#raw(packr.pack(packChange(change)));
    }
    const view = this.#view;
    view.setUint32(8, Math.floor(sequence / 2 ** 32));
    view.setUint32(12, sequence >>> 0);
    view.setUint32(16, this.#length - frameHeadBytes);
    view.setUint32(20, dataBytes);
    view.setUint32(4, crc32(new Uint8Array(view.buffer, 8, this.#length - 8), seed));
    return this.#length + dataBytes;
  }

  /** Returns the frame with these data behind it. It is valid until the next `begin`. */
  finish(data: readonly Uint8Array[]): Uint8Array {
    for (const part of data) this.#raw(part);
    return new Uint8Array(this.#view.buffer, 0, this.#length);
  }

  #entries(heads: readonly EntryHead[]): void {
    this.#array(2 + 4 * heads.length);
    this.#number(changeTags.entries);
    this.#number(heads[0]?.index ?? 0);
    for (const { term, kind, bytes, checksum } of heads) {
      this.#number(term);
      this.#number(entryKinds.indexOf(kind));
      this.#number(bytes);
      this.#number(checksum);
    }
  }

  #hardState({ term, votedFor, commitIndex }: HardState): void {
    if (votedFor !== this.#vote) {
      this.#vote = votedFor;
      this.#packedVote = Buffer.from(packr.pack(votedFor));
    }
    this.#array(4);
    this.#number(changeTags.hardState);
    this.#number(term);
    this.#raw(this.#packedVote);
    this.#number(commitIndex);
  }

  /** Begins an array, and makes room for as many numbers. */
  #array(count: number): void {
    this.#reserve((1 + count) * itemBytesMax);
    if (count < 16) this.#item(0x90 + count, 0);
    else if (count < 2 ** 16) this.#view.setUint16(this.#item(0xdc, 2), count);
    else this.#view.setUint32(this.#item(0xdd, 4), count);
  }

  #number(value: number): void {
    const view = this.#view;
    if (value >>> 0 !== value) view.setFloat64(this.#item(0xcb, 8), value);
    else if (value < 128) view.setUint8(this.#length++, value);
    else if (value < 256) view.setUint8(this.#item(0xcc, 1), value);
    else if (value < 2 ** 16) view.setUint16(this.#item(0xcd, 2), value);
    else view.setUint32(this.#item(0xce, 4), value);
  }

  /** Writes the first byte of an item, and returns the position of its other bytes. */
  #item(marker: number, bytes: number): number {
    this.#view.setUint8(this.#length, marker);
    this.#length += 1 + bytes;
    return this.#length - bytes;
  }

  /** Leaves room for one more number. */
  #raw(bytes: Uint8Array): void {
    this.#reserve(bytes.length + itemBytesMax);
    this.#buffer.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  #reserve(bytes: number): void {
    if (this.#length + bytes <= this.#buffer.length) return;
    const grown = Buffer.allocUnsafeSlow(2 * this.#length + bytes);
    this.#buffer.copy(grown, 0, 0, this.#length);
    this.#use(grown);
  }

  #use(buffer: Buffer): void {
    this.#buffer = buffer;
    this.#view = new DataView(buffer.buffer);
  }
}
