import { pause, realClock, StorageError } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { CheckpointState } from '../checkpoint-state.ts';
import { checksum } from '../format/checksum.ts';
import { frameBytes, frameHeadBytes } from '../format/page-frame.ts';
import { ScratchBuffer } from '../format/byte-parser.ts';
import {
  damagedPageError,
  hasHeadOf,
  openSegment,
  readRange,
  runs,
} from '../segments/page-scanner.ts';
import type { PageEntry, Segment } from '../segments/segment.ts';
import type { StorageCore } from '../storage-core.ts';
import { isDamage } from './known-damage.ts';

export interface VerifyOptions {
  /** The most that the scan reads. */
  readonly bytesPerSecond: number;
  /** The pause between two passes. Default: one hour. */
  readonly idleMs?: number;
  /** Default: the clock of the process. */
  readonly clock?: Pick<Clock, 'schedule' | 'wallClock'>;
  /**
   * Gets an error for `pagesDamagedBy`, once for each damaged file in each pass. The scan continues
   * with the next file. It must not throw.
   */
  readonly onDamage: (error: StorageError) => void;
}

export interface VerifyProgress {
  /** The bytes of all pages that were found intact, over all passes. */
  readonly bytesVerified: number;
  /** The part of the present pass that is done, from 0 to 1. It advances file by file. */
  readonly passShare: number;
  /** The number of complete passes, with or without damage. */
  readonly passes: number;
  /** When the last complete pass ended, in Unix ms; null before the first. */
  readonly lastPassAtMs: number | null;
  /** How often `onDamage` was called. */
  readonly damageReports: number;
}

const idleMsDefault = 3_600_000;
/** The checksum of this many bytes blocks the event loop for a fraction of a millisecond. */
const readBytesMax = 256 * 1024;
/** A smaller read costs the disk as much as one of this size. */
const readCostMin = 4096;
/** Timers cannot wait longer. */
const delayMsMax = 2 ** 31 - 1;

/**
 * Reads the pages of the current checkpoint slowly and forever, to find damage before a read needs
 * them. A pass covers the pages that exist when it begins and still do when it reaches them. It
 * holds a file only during a read.
 */
export class CheckpointVerifier {
  readonly #core: StorageCore;
  readonly #state: CheckpointState;
  readonly #options: Required<VerifyOptions>;
  readonly #scratch = new ScratchBuffer();
  readonly #stopping = new AbortController();
  readonly #ended: Promise<void>;
  readonly #progress = {
    bytesVerified: 0,
    passShare: 0,
    passes: 0,
    lastPassAtMs: null as number | null,
    damageReports: 0,
  };

  constructor(
    core: StorageCore,
    state: CheckpointState,
    options: VerifyOptions,
    onEnd: () => void,
  ) {
    const { bytesPerSecond, idleMs = idleMsDefault, clock = realClock, onDamage } = options;
    if (!(bytesPerSecond >= 1)) {
      throw new RangeError(`bytesPerSecond must be at least 1, but is ${bytesPerSecond}.`);
    }
    if (!(idleMs >= 0 && idleMs <= delayMsMax)) {
      throw new RangeError(`idleMs must be from 0 to ${delayMsMax}, but is ${idleMs}.`);
    }
    this.#core = core;
    this.#state = state;
    this.#options = { bytesPerSecond, idleMs, clock, onDamage };
    this.#ended = this.#run().finally(onEnd);
  }

  get progress(): VerifyProgress {
    return { ...this.#progress };
  }

  /** Waits for a read in flight. Idempotent. Closing the storage also stops the scan. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#ended;
  }

  get #isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped) {
      // A pass without pages reads nothing, and must not spin.
      const restMsMin = this.#costMs(0);
      if (await this.#pass()) await this.#pause(Math.max(this.#options.idleMs, restMsMin));
    }
  }

  /** Resolves with false if the scan was stopped, or a received checkpoint replaced all pages. */
  async #pass(): Promise<boolean> {
    const { manifest, directory } = this.#state.current;
    const bytes = manifest.segments.reduce((sum, segment) => sum + segment.bytes, 0);
    let bytesDone = 0;
    let isComplete = true;
    this.#progress.passShare = 0;
    for (const segment of manifest.segments) {
      if (!(await this.#check(segment, manifest.number))) isComplete = false;
      if (this.#isStopped || this.#state.current.directory !== directory) return false;
      bytesDone += segment.bytes;
      this.#progress.passShare = bytesDone / bytes;
    }
    this.#progress.passShare = 1;
    if (isComplete) {
      this.#progress.passes++;
      this.#progress.lastPassAtMs = this.#options.clock.wallClock();
    }
    return true;
  }

  /** Resolves with false if the state of the file stays unknown, as when descriptors run out. */
  async #check(segment: Segment, checkpoint: number): Promise<boolean> {
    const { files, limits, logger } = this.#core;
    const path = files.path(segment.name);
    try {
      await checkSegment(segment, checkpoint, {
        path,
        readBytes: Math.max(frameHeadBytes, Math.min(limits.readBytes, readBytesMax)),
        isLive: (entry) => this.#isWanted(entry),
        read: (entry, position, bytes) => this.#read(entry, path, position, bytes),
        onVerified: (bytes) => (this.#progress.bytesVerified += bytes),
      });
    } catch (error) {
      if (!(error instanceof StorageError) || !isDamage(error)) {
        logger.warn('checkpoint_file_not_verified', { file: path, error });
        return false;
      }
      this.#progress.damageReports++;
      this.#core.readFailed(error);
      this.#options.onDamage(error);
    }
    return true;
  }

  async #read(
    entry: PageEntry,
    path: string,
    position: number,
    bytes: number,
  ): Promise<Buffer | null> {
    await this.#pause(this.#costMs(bytes));
    if (!this.#isWanted(entry)) return null;
    const generation = this.#state.current;
    generation.hold();
    try {
      // Opening the file each time also finds one that is gone, or has a damaged header.
      const file = await openSegment(this.#core, entry.segment, path);
      const target = this.#scratch.take(bytes);
      await readRange(file, path, target, position).finally(() => file.close());
      return target;
    } finally {
      await generation.release();
    }
  }

  #isWanted(entry: PageEntry): boolean {
    return !this.#isStopped && this.#state.current.find(entry.key) === entry;
  }

  #costMs(bytes: number): number {
    return (1000 * Math.max(bytes, readCostMin)) / this.#options.bytesPerSecond;
  }

  #pause(delayMs: number): Promise<void> {
    return pause(this.#options.clock, delayMs, this.#stopping.signal);
  }
}

/** How a check gets the bytes of a segment whose pages may die at any time. */
interface SegmentSource {
  readonly path: string;
  /** The most bytes for one `read`. */
  readonly readBytes: number;
  isLive(entry: PageEntry): boolean;
  /** Resolves with null if the page has died. The bytes are valid until the next call. */
  read(entry: PageEntry, position: number, bytes: number): Promise<Buffer | null>;
  onVerified(bytes: number): void;
}

/**
 * Verifies the pages that a segment has in a checkpoint, except those that die meanwhile. Small
 * pages share a read, and a large one takes several.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, and the errors of `source`
 */
async function checkSegment(
  segment: Segment,
  checkpoint: number,
  source: SegmentSource,
): Promise<void> {
  for (const { entries, end: runEnd } of runs(segment, checkpoint, source.readBytes)) {
    let window: Buffer = Buffer.alloc(0);
    let windowStart = 0;
    for (const entry of entries) {
      const end = entry.offset + frameBytes(entry);
      let at = entry.offset;
      let crc = 0;
      while (at < end && source.isLive(entry)) {
        if (at >= windowStart + window.length) {
          const bytes = await source.read(entry, at, Math.min(source.readBytes, runEnd - at));
          if (bytes === null) break;
          window = bytes;
          windowStart = at;
        }
        if (at === entry.offset) {
          if (!hasHeadOf(entry, window, at - windowStart))
            throw damagedPageError(entry, source.path);
          at += frameHeadBytes;
        }
        const piece = window.subarray(at - windowStart, end - windowStart);
        crc = checksum(piece, crc);
        at += piece.length;
      }
      if (at < end) continue;
      if (crc !== entry.crc) throw damagedPageError(entry, source.path);
      source.onVerified(frameBytes(entry));
    }
  }
}
