import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { pageFiles, pageOf, pagesOf, removalsMax, removeAll } from '../format/listing.ts';
import {
  checkpointFolder,
  checkpointName,
  checkpointPath,
  checkpointsIn,
  logFolder,
  logName,
  logPath,
  logPiecesIn,
  namePrefix,
} from '../format/names.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import type { RemovedNames } from '../format/progress.ts';

const dayMs = 86_400_000;

/** The beginning of a backup. */
export interface OldestCheckpoints {
  /** The first page of them. */
  readonly checkpoints: readonly StoredCheckpoint[];
  /** Everything before the checkpoint with this index has expired. It is 0 if nothing has. */
  readonly oldestIndex: LogIndex;
}

/**
 * Removes what no restore to a moment of the last days needs: checkpoints before the last one of
 * that time, and the log before it. It works on the oldest page of each.
 *
 * A clock that jumps ahead makes the whole history look old, and so do the times that it gives to
 * new checkpoints. Therefore a checkpoint must also be proven old. A long gap between two times
 * proves nothing, because it may be such a jump. Short gaps count, and so does the time for which
 * this process has known a checkpoint, which it measures with a clock that cannot be set.
 */
export class Retention {
  readonly #target: BackupTarget;
  readonly #keepMs: number;
  readonly #monotonicClock: () => number;
  /** The latest time of the monotonic clock at which each of the oldest checkpoints was made. */
  #madeMs = new Map<LogIndex, number>();
  /** The age of the checkpoints up to this index has been compared with all later ones. */
  #provenIndex: LogIndex = 0;

  /** @param keepMs Infinity keeps everything */
  constructor(target: BackupTarget, keepMs: number, monotonicClock: () => number) {
    this.#target = target;
    this.#keepMs = keepMs;
    this.#monotonicClock = monotonicClock;
  }

  async oldest(nowMs: number): Promise<OldestCheckpoints> {
    const page = await pageOf(this.#target, checkpointFolder, { limit: pageFiles });
    const checkpoints = checkpointsIn(page);
    const last = checkpoints.at(-1);
    const isDue = ({ index, timeMs }: StoredCheckpoint) =>
      index > this.#provenIndex && nowMs - timeMs >= this.#keepMs;
    // From here on, the monotonic clock tells the age of the whole page.
    if (last !== undefined && page.length === pageFiles && checkpoints.some(isDue)) {
      const ageMs = Math.max(await this.#provenAgeOf(last, nowMs), this.#knownAgeOf(last.index));
      this.#madeMs.set(last.index, this.#monotonicClock() - ageMs);
      this.#provenIndex = last.index;
    }
    return { checkpoints, oldestIndex: this.oldestIndexOf(checkpoints, nowMs) };
  }

  /** The index of the oldest of these checkpoints that must be kept, or 0 for all. */
  oldestIndexOf(checkpoints: readonly StoredCheckpoint[], nowMs: number): LogIndex {
    if (this.#keepMs === Infinity) return 0;
    const madeMs = new Map<LogIndex, number>();
    let provenAgeMs = 0;
    let laterMs = nowMs;
    let oldestIndex = 0;
    for (const { index, timeMs } of checkpoints.toReversed()) {
      provenAgeMs = Math.max(
        provenAgeMs + this.#provenGap(timeMs, laterMs),
        this.#knownAgeOf(index),
      );
      madeMs.set(index, this.#monotonicClock() - provenAgeMs);
      if (Math.min(provenAgeMs, nowMs - timeMs) >= this.#keepMs) oldestIndex ||= index;
      laterMs = timeMs;
    }
    this.#madeMs = madeMs;
    return oldestIndex;
  }

  /**
   * Removes a limited part of what has expired, and resolves with whether more may be left.
   * @param removed it learns up to which names the folders are empty now
   */
  async remove(
    { checkpoints, oldestIndex }: OldestCheckpoints,
    removed: RemovedNames,
    signal: AbortSignal,
  ): Promise<boolean> {
    const target = this.#target;
    const expired = checkpoints.filter(({ index }) => index < oldestIndex);
    await removeAll(target, expired.map(checkpointPath), signal);
    const lastExpired = expired.at(-1);
    if (lastExpired !== undefined) removed[checkpointFolder] = checkpointName(lastExpired);
    const range = { before: namePrefix(oldestIndex + 1), limit: removalsMax };
    const page = await pageOf(target, logFolder, range);
    const pieces = logPiecesIn(page);
    const log = pieces.filter(({ lastIndex }) => lastIndex <= oldestIndex);
    await removeAll(target, log.map(logPath), signal);
    const lastInARow = log.findLast((piece, i) => piece === pieces[i]);
    if (lastInARow !== undefined) removed[logFolder] = logName(lastInARow);
    // Later checkpoints than those of the page may have expired too.
    const isPageExpired = expired.length > 0 && expired.length === checkpoints.length - 1;
    return isPageExpired || (page.length === removalsMax && log.length > 0);
  }

  /** Adds up the short gaps after a checkpoint, until they suffice. */
  async #provenAgeOf(checkpoint: StoredCheckpoint, nowMs: number): Promise<number> {
    let ageMs = 0;
    let earlierMs = checkpoint.timeMs;
    const after = checkpointName(checkpoint);
    for await (const page of pagesOf(this.#target, checkpointFolder, { after })) {
      for (const { timeMs } of checkpointsIn(page)) {
        ageMs += this.#provenGap(earlierMs, timeMs);
        earlierMs = timeMs;
      }
      if (ageMs >= this.#keepMs) return ageMs;
    }
    return ageMs + this.#provenGap(earlierMs, nowMs);
  }

  #provenGap(earlierMs: number, laterMs: number): number {
    const gapMs = laterMs - earlierMs;
    return gapMs > 0 && gapMs <= Math.min(dayMs, this.#keepMs / 2) ? gapMs : 0;
  }

  #knownAgeOf(index: LogIndex): number {
    const nowMs = this.#monotonicClock();
    return nowMs - (this.#madeMs.get(index) ?? nowMs);
  }
}
