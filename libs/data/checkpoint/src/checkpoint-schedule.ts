import type { Keyspace } from '@kiwi/keyspace';
import type { CheckpointFiles } from './checkpoint-files.ts';

/**
 * Size of the log between two checkpoints of data in memory, relative to the last checkpoint. Under
 * maximum write load, creating a checkpoint takes about a third of the node's work. A longer log
 * takes more disk space; with this value, log and checkpoints together stay below four times the
 * size of the data.
 */
const logPerCheckpoint = 1.25;

/** While writes pause, a checkpoint delays no writer, and it shortens the next restart. */
const logPerIdleCheckpoint = 1 / 8;
const idleMs = 2_000;
const recountMs = 50;

/** The apply time that makes a checkpoint due. A log above the default size raises it alike. */
const replayMsMin = 1_000;
const defaultLogBytes = 64 << 20;
/** Checkpoints by apply time add no more than a twentieth to that time. */
const replayPerCheckpoint = 20;
/** Simple commands take less time than this, so only the size of their log makes one due. */
const simpleMsPerByte = 60e-6;

/** A restart reads the key of each write in the log again. So many reads take a few seconds. */
const coldWritesMax = 32_768;

/** The pause before a checkpoint that only merges runs or frees files. */
const upkeepPauseMs = 2_000;

/** Deletions make a checkpoint due when they free this share of the files, within these limits. */
const freedShare = 1 / 8;
const freedBytesMin = 1 << 20;
const freedBytesMax = 16 << 20;

/** Each checkpoint may rewrite this much, to free files that are mostly dead. */
const rewriteBytesMin = 8 << 20;
/** Checkpoints of data in memory are rare, so each may rewrite this share of the whole. */
const rewriteShareOfWhole = 1 / 8;
/**
 * On disk, it is this share of what the last one wrote. That includes its own rewriting, so the
 * amount approaches that of all other writes, which keeps the files below twice the pages.
 */
const rewriteShareOfWritten = 1 / 2;

/** The working memory of a peer covers this much data beyond those that it is meant to hold. */
const shrunkShare = 1 / 8;
const shrunkBytesMin = 4 << 20;

type ScheduledKeyspace = Pick<Keyspace, 'disk' | 'changes' | 'changesSinceCut' | 'contentBytes'>;

/** Decides when checkpoints are due, and how much each one does to keep the files small. */
export class CheckpointSchedule {
  readonly #keyspace: ScheduledKeyspace;
  readonly #files: Pick<CheckpointFiles, 'current' | 'pagesToRewrite'>;
  readonly #now: () => number;
  #savedMs: number;
  /** How long the last checkpoint has worked. */
  #workMs = 0;
  #hasPagesToRewrite = false;
  #loadedKeysAtSave = 0;
  /** The keyspace's count of changes, and since when it has been the same. */
  #changes = 0;
  #changedMs: number;
  /** The largest size of the data since the newest checkpoint began, and since the last attempt. */
  #peakBytes = 0;
  #attemptPeakBytes = 0;

  /** @param now returns monotonic milliseconds */
  constructor(
    keyspace: ScheduledKeyspace,
    files: Pick<CheckpointFiles, 'current' | 'pagesToRewrite'>,
    now: () => number,
  ) {
    this.#keyspace = keyspace;
    this.#files = files;
    this.#now = now;
    this.#savedMs = this.#changedMs = now();
  }

  /**
   * The amount of log that makes a checkpoint due. In memory it grows with the data, so that the
   * share of checkpoints in the work stays small. On disk it does not, so that restarts stay short.
   */
  logBytes(configuredBytes: number): number {
    // A checkpoint would have to move all remaining keys at once.
    if (this.#keyspace.disk?.isMoving) return Number.MAX_SAFE_INTEGER;
    if (this.#keyspace.disk !== null) return configuredBytes;
    const nowMs = this.#now();
    this.#recount(nowMs);
    const share = nowMs - this.#changedMs >= idleMs ? logPerIdleCheckpoint : logPerCheckpoint;
    return Math.max(configuredBytes, this.#checkpointBytes * share);
  }

  /** The apply time that makes a checkpoint due after so much log. A restart would repeat it. */
  replayMs(logBytes: number, configuredBytes: number): number {
    if (this.#keyspace.disk?.isMoving) return Infinity;
    const leastMs = replayMsMin * Math.max(1, configuredBytes / defaultLogBytes);
    return Math.max(leastMs, this.#workMs * replayPerCheckpoint) + logBytes * simpleMsPerByte;
  }

  /** Whether data on disk need a checkpoint, however short the log is. */
  get isDue(): boolean {
    const { disk } = this.#keyspace;
    if (disk === null || disk.isMoving) return false;
    if (disk.backlog >= 1 || !disk.hasPages) return true;
    const loadedKeys = disk.statistics.loadedKeys - this.#loadedKeysAtSave;
    if (loadedKeys >= coldWritesMax && this.#keyspace.changesSinceCut >= coldWritesMax) return true;
    if (this.#now() - this.#savedMs < upkeepPauseMs) return false;
    const { mergeBacklogBytes, storedBytes } = disk.records.statistics;
    if (this.#hasPagesToRewrite || mergeBacklogBytes > 0) return true;
    const dueBytes = Math.min(Math.max(storedBytes * freedShare, freedBytesMin), freedBytesMax);
    return disk.records.freedBytes >= dueBytes;
  }

  /**
   * Whether loading the newest checkpoint and replaying its log takes far more memory than the
   * present data. A new member is admitted by their present size, so it may lack that memory.
   */
  get hasShrunk(): boolean {
    const { disk, contentBytes } = this.#keyspace;
    const slackBytes = Math.max(shrunkBytesMin, contentBytes * shrunkShare);
    return disk === null && this.#peakBytes > contentBytes + slackBytes;
  }

  /** Notes that a checkpoint has replaced the data. */
  loaded(): void {
    this.#peakBytes = this.#keyspace.contentBytes;
  }

  saveBegun(): void {
    this.#attemptPeakBytes = this.#keyspace.contentBytes;
  }

  /** Notes what a checkpoint has written, and its work. Returns pages for the next one to copy. */
  saved(writtenBytes: number, workMs = 0): readonly string[] {
    const bytes =
      this.#keyspace.disk === null
        ? this.#checkpointBytes * rewriteShareOfWhole
        : writtenBytes * rewriteShareOfWritten;
    const pages = this.#files.pagesToRewrite(Math.max(rewriteBytesMin, bytes));
    this.#savedMs = this.#now();
    this.#workMs = workMs;
    this.#peakBytes = this.#attemptPeakBytes;
    this.#loadedKeysAtSave = this.#keyspace.disk?.statistics.loadedKeys ?? 0;
    this.#hasPagesToRewrite = pages.length > 0;
    return pages;
  }

  #recount(nowMs: number): void {
    // Every entry asks, and the count is a sum over all databases.
    if (this.#changes > 0 && nowMs - this.#changedMs < recountMs) return;
    const { changes } = this.#keyspace;
    if (changes === this.#changes) return;
    this.#changes = changes;
    this.#changedMs = nowMs;
    const { contentBytes } = this.#keyspace;
    this.#peakBytes = Math.max(this.#peakBytes, contentBytes);
    this.#attemptPeakBytes = Math.max(this.#attemptPeakBytes, contentBytes);
  }

  get #checkpointBytes(): number {
    return this.#files.current?.bytes ?? 0;
  }
}
