import { encodeCommand } from '@kiwi/resp-protocol';
import { batchHeaderBytes, writeBatchHeader } from './batch-header.ts';
import type { BatchOrigin } from './batch-header.ts';
import { epochFrame, noStamp, stampFrame } from './prefix-frames.ts';

const selectFrames = Array.from({ length: 16 }, (_, db) => encodeCommand(['SELECT', String(db)]));
/** Most batches have the same stamp as the one before. */
let lastStamp = { stamp: noStamp, frame: encodeCommand([stampFrame, noStamp]) };

/**
 * Collects the frames of write commands and copies them once, into a log entry. Frames are stored
 * as ranges of the buffers they arrived in. A pipeline of writes is a single range.
 */
export class BatchBuilder {
  private buffers: Buffer[] = [];
  /** Start and end of each range, alternating. */
  private ranges: number[] = [];
  private db = 0;
  private epoch = 0;
  private stamp = noStamp;
  private commands = 0;
  private bytesOfFrames = 0;

  get commandCount(): number {
    return this.commands;
  }

  /** Total size of the frames so far. */
  get frameBytes(): number {
    return this.bytesOfFrames;
  }

  /**
   * Adds the RESP frame `buffer[start, end)` of a write command for database `db`. The bytes must
   * not change afterwards.
   */
  add(db: number, buffer: Buffer, start: number, end: number): void {
    if (db !== this.db) {
      this.db = db;
      const select = selectFrames[db] as Buffer;
      this.append(select, 0, select.length);
    }
    this.append(buffer, start, end);
    this.commands++;
  }

  /** States the epoch at which the next commands were routed; see `SlotGate`. */
  routeAt(epoch: number): void {
    if (epoch === this.epoch) return;
    this.epoch = epoch;
    const frame = encodeCommand([epochFrame, String(epoch)]);
    this.append(frame, 0, frame.length);
  }

  /** States who has sent the next commands; see `Revocations`. */
  stampWith(stamp: string): void {
    if (stamp === this.stamp) return;
    this.stamp = stamp;
    if (lastStamp.stamp !== stamp) lastStamp = { stamp, frame: encodeCommand([stampFrame, stamp]) };
    this.append(lastStamp.frame, 0, lastStamp.frame.length);
  }

  /** Adds a frame before all others. It must not depend on the database. */
  prepend(frame: Buffer): void {
    this.buffers.unshift(frame);
    this.ranges.unshift(0, frame.length);
    this.bytesOfFrames += frame.length;
    this.commands++;
  }

  private append(buffer: Buffer, start: number, end: number): void {
    this.bytesOfFrames += end - start;
    const ranges = this.ranges;
    const last = this.buffers.length - 1;
    if (last >= 0 && this.buffers[last] === buffer && ranges[2 * last + 1] === start) {
      ranges[2 * last + 1] = end;
      return;
    }
    this.buffers.push(buffer);
    ranges.push(start, end);
  }

  /** Returns the entry, which the leader has yet to stamp. Releases the collected buffers. */
  build(origin: BatchOrigin, timestampMinMs: number): Buffer {
    const entry = Buffer.allocUnsafeSlow(batchHeaderBytes + this.bytesOfFrames);
    writeBatchHeader(entry, origin, this.commands, timestampMinMs);
    let at = batchHeaderBytes;
    for (let i = 0; i < this.buffers.length; i++) {
      const buffer = this.buffers[i] as Buffer;
      const start = this.ranges[2 * i] as number;
      const end = this.ranges[2 * i + 1] as number;
      // Most ranges are a whole read, and `set` takes a fraction of the time of `copy`.
      entry.set(end - start === buffer.length ? buffer : buffer.subarray(start, end), at);
      at += end - start;
    }
    this.buffers = [];
    this.ranges = [];
    return entry;
  }
}
