import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { nullIfUnreadable } from '../errors.ts';
import { piecesOf, readCheckpointRecord } from '../format/checkpoint-record.ts';
import { readableOf } from '../format/listing.ts';
import {
  checkpointFolder,
  checkpointName,
  checkpointPath,
  dataFolder,
  dataPath,
} from '../format/names.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import { LogInventory } from './log-inventory.ts';

/** So many of the oldest and of the newest checkpoints are watched. The default keeps fewer. */
const watchedMax = 100;
const lostPiecesMax = 1000;
/** A checkpoint names so many earlier ones, so that the loss of a few does not hide the rest. */
const namedMax = 4;

/** What a check of the target has found. */
export interface TargetContents {
  /** The newest checkpoint, if it is complete and the log after it has no gap. */
  readonly restorable: StoredCheckpoint | null;
  /**
   * The paths of files that a restore may need and that are gone, archived or unreadable. One
   * stands for each gap in the log.
   */
  readonly lost: readonly string[];
}

/**
 * Finds the files that something else has removed or archived, such as a lifecycle rule. It expects
 * those that it has seen or this node has written, and the pieces of their checkpoints. Each check
 * covers what the present needs, the oldest files, and a part of the others in turn.
 */
export class Inventory {
  readonly log: LogInventory;
  readonly #target: BackupTarget;
  /** They are in ascending order. */
  #checkpoints: readonly StoredCheckpoint[] = [];
  /** The indexes of the checkpoints whose records are damaged, or need a key that is gone. */
  readonly #damaged = new Set<LogIndex>();
  /** Each has the index of the newest checkpoint that is known to need it. */
  readonly #lostPieces = new Map<string, LogIndex>();
  #patrolIndex: LogIndex = 0;

  constructor(target: BackupTarget) {
    this.#target = target;
    this.log = new LogInventory(target);
  }

  get hasCheckpoints(): boolean {
    return this.#checkpoints.length > 0;
  }

  /** The checkpoints that a new one with this index should name. */
  checkpointsBefore(index: LogIndex): StoredCheckpoint[] {
    return this.#checkpoints.filter((one) => one.index < index).slice(-namedMax);
  }

  expectCheckpoints(more: readonly StoredCheckpoint[]): void {
    const byName = new Map(
      [...this.#checkpoints, ...more].map((one) => [checkpointName(one), one]),
    );
    const all = [...byName.values()].sort((a, b) => a.index - b.index);
    this.#checkpoints = all.filter((_, i) => i < watchedMax || i >= all.length - watchedMax);
  }

  /** Expects nothing that only a moment before the checkpoint with this index needs. */
  forgetBefore(oldestIndex: LogIndex): void {
    this.#checkpoints = this.#checkpoints.filter(({ index }) => index >= oldestIndex);
    for (const index of this.#damaged) if (index < oldestIndex) this.#damaged.delete(index);
    for (const [piece, index] of this.#lostPieces) {
      if (index < oldestIndex) this.#lostPieces.delete(piece);
    }
    this.log.forgetUpTo(oldestIndex);
  }

  /**
   * @param nextIndex the first entry that is not copied yet
   * @param oldestIndex that of the oldest checkpoint that must be kept
   */
  async take(
    clusterId: string,
    nextIndex: LogIndex,
    oldestIndex: LogIndex,
  ): Promise<TargetContents> {
    this.forgetBefore(oldestIndex);
    const target = this.#target;
    const all = this.#checkpoints;
    const names = await readableOf(target, checkpointFolder, all.map(checkpointName));
    const isListed = (one: StoredCheckpoint) => names.has(checkpointName(one));
    for (const piece of await readableOf(target, dataFolder, this.#lostPieces.keys())) {
      this.#lostPieces.delete(piece);
    }
    const listed = all.filter(isListed);
    const newest = all.at(-1);
    const next = listed.find(({ index }) => index > this.#patrolIndex);
    this.#patrolIndex = next?.index ?? 0;
    let isComplete = false;
    for (const one of new Set([listed[0], next, listed.at(-1)])) {
      if (one && (await this.#isComplete(clusterId, one)) && one === newest) isComplete = true;
    }
    await this.log.checkHistory(nextIndex);
    const hasLog = newest !== undefined && (await this.log.checkEnd(newest.index, nextIndex));
    this.log.forgetUpTo(oldestIndex);
    return {
      restorable: isComplete && hasLog ? newest : null,
      lost: [
        ...this.log.lost,
        ...all.filter((one) => !isListed(one) || this.#damaged.has(one.index)).map(checkpointPath),
        ...this.#lostPieces.keys().map(dataPath),
      ],
    };
  }

  async #isComplete(clusterId: string, checkpoint: StoredCheckpoint): Promise<boolean> {
    const { index } = checkpoint;
    const reading = readCheckpointRecord(this.#target, clusterId, checkpoint);
    const record = await reading.catch(nullIfUnreadable);
    if (record === null) {
      this.#damaged.add(index);
      return false;
    }
    this.#damaged.delete(index);
    const used = piecesOf(record);
    const found = await readableOf(this.#target, dataFolder, used);
    const missing = used.filter((piece) => !found.has(piece));
    for (const piece of missing) {
      const known = this.#lostPieces.get(piece);
      if (known === undefined && this.#lostPieces.size >= lostPiecesMax) continue;
      this.#lostPieces.set(piece, Math.max(index, known ?? 0));
    }
    return missing.length === 0;
  }
}
