import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Entry, HardState, LogIndex, SnapshotMeta, WriteTicket } from '@kiwi/raft-core';
import type { DiskFaults } from './disk-faults.ts';
import { LogImage } from './log-image.ts';
import type { Persist } from './log-image.ts';

/**
 * Batches that the disk treats as one write. After a crash, either all of them are stored or none.
 */
interface DiskWrite {
  readonly batches: Persist[];
  /** A compaction requested earlier. It becomes durable with this write at the latest. */
  readonly compactTo: LogIndex;
}

export type WriteResult =
  | { readonly type: 'persisted'; readonly ticket: WriteTicket }
  | { readonly type: 'writeFailed'; readonly ticket: WriteTicket };

/**
 * Stores a node's log and hard state. It has two versions of the log: `log` has everything written,
 * which reads see, and `durableLog` has what would survive a crash.
 */
export class SimulatedDisk {
  faults: DiskFaults;
  readonly #random: SeededRandom;
  /** Asks the world to call {@link complete} after this delay. */
  readonly #completeAfter: (delayMs: number) => void;
  readonly #nowMs: () => number;
  #durableHardState: HardState = { term: 0, votedFor: null, commitIndex: 0 };
  #durableLog = new LogImage();
  #log = new LogImage();
  /** Requested, but not durable for certain. */
  #compactTo: LogIndex = 0;
  /** Writes in progress, oldest first. */
  #underWay: DiskWrite[] = [];
  /** Waits for the write in progress (group commit). */
  #gathered: DiskWrite | null = null;
  #lastDoneMs = 0;
  #slowUntilMs = 0;
  #broken = false;

  constructor(
    faults: DiskFaults,
    random: SeededRandom,
    nowMs: () => number,
    completeAfter: (delayMs: number) => void,
  ) {
    this.faults = faults;
    this.#random = random;
    this.#nowMs = nowMs;
    this.#completeAfter = completeAfter;
  }

  get durableHardState(): HardState {
    return this.#durableHardState;
  }

  get durableLog(): LogImage {
    return this.#durableLog;
  }

  /** Everything written, durable or not. */
  get log(): LogImage {
    return this.#log;
  }

  /** Whether the disk has refused a write. */
  get broken(): boolean {
    return this.#broken;
  }

  /** Gives an unused disk what it had before the simulation began. */
  preload(hardState: HardState, reset: SnapshotMeta | null): void {
    const batch = { ticket: 0, hardState, reset, truncateFrom: null, entries: [] };
    this.#settle({ batches: [{ type: 'persist', ...batch }], compactTo: 0 });
    this.#log = this.#durableLog.copy();
  }

  /** Gives an unused disk what is durable on another one. */
  copyFrom(other: SimulatedDisk): void {
    this.#durableHardState = other.#durableHardState;
    this.#durableLog = other.#durableLog.copy();
    this.#log = other.#durableLog.copy();
  }

  write(batch: Persist): void {
    this.#log.write(batch);
    if (!this.faults.pipelined && this.#underWay.length > 0) {
      this.#gathered ??= { batches: [], compactTo: this.#compactTo };
      this.#gathered.batches.push(batch);
      return;
    }
    this.#begin({ batches: [batch], compactTo: this.#compactTo });
  }

  /**
   * Deletes the entries up to `index`. They may reappear after a crash until another write is
   * durable.
   */
  compact(index: LogIndex): void {
    this.#log.compact(index);
    this.#compactTo = index;
  }

  /** Ends the oldest write in progress. */
  complete(): WriteResult {
    const write = this.#underWay.shift();
    const last = write?.batches.at(-1);
    if (write === undefined || last === undefined) throw new Error('no write is in progress');
    if (!this.#broken && this.#random.chance(this.faults.failureRate)) {
      this.#broken = true;
      // A failed fsync does not say what reached the disk.
      if (this.#random.chance(0.5)) this.#settle(write);
    } else if (!this.#broken) {
      this.#settle(write);
    }
    const gathered = this.#gathered;
    if (gathered !== null) {
      this.#gathered = null;
      this.#begin(gathered);
    }
    return { type: this.#broken ? 'writeFailed' : 'persisted', ticket: last.ticket };
  }

  /**
   * Returns the existing entries in `from..to` (inclusive). Stops early once `bytesMax` is
   * exceeded, but returns at least one entry.
   */
  read(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] {
    const result: Entry[] = [];
    let bytes = 0;
    for (let index = from; index <= to; index += 1) {
      const entry = this.#log.entry(index);
      if (entry === undefined) break;
      bytes += entry.data.length;
      if (result.length > 0 && bytes > bytesMax) break;
      result.push(entry);
    }
    return result;
  }

  readLatencyMs(): number {
    return this.#random.exponential(this.faults.readMeanMs);
  }

  /**
   * Power is lost. Some of the writes in progress may be durable: in order, and each completely or
   * not at all.
   */
  crash(): void {
    const survivors = this.#broken ? 0 : this.#random.integer(0, this.#underWay.length);
    for (const write of this.#underWay.slice(0, survivors)) this.#settle(write);
    const all = survivors === this.#underWay.length && this.#gathered === null;
    this.#underWay = [];
    this.#gathered = null;
    if (!this.#broken && all && this.#compactTo > 0 && this.#random.chance(0.5)) {
      this.#durableLog.compact(Math.min(this.#compactTo, this.#durableLog.lastIndex));
    }
    this.#log = this.#durableLog.copy();
    this.#compactTo = 0;
    this.#broken = false;
    this.#lastDoneMs = 0;
  }

  #begin(write: DiskWrite): void {
    this.#underWay.push(write);
    const now = this.#nowMs();
    const { writeMinMs, writeMeanMs, slowRate, slowFactor, slowMeanMs } = this.faults;
    if (this.#random.chance(slowRate)) {
      this.#slowUntilMs = now + this.#random.exponential(slowMeanMs);
    }
    const usualMs = writeMinMs + this.#random.exponential(writeMeanMs);
    // However slow the disk is, it returns to its normal speed when the slow period ends.
    const slowLeftMs = Math.max(0, this.#slowUntilMs - now);
    const latencyMs = usualMs + Math.min(usualMs * (slowFactor - 1), slowLeftMs);
    this.#lastDoneMs = Math.max(this.#lastDoneMs, now + latencyMs);
    this.#completeAfter(this.#lastDoneMs - now);
  }

  #settle({ batches, compactTo }: DiskWrite): void {
    this.#durableLog.compact(Math.min(compactTo, this.#durableLog.lastIndex));
    for (const batch of batches) {
      this.#durableLog.write(batch);
      if (batch.hardState !== null) this.#durableHardState = batch.hardState;
    }
  }
}
