import type { LogIndex } from '@kiwi/raft-core';
import { readCatalog } from '../format/catalog.ts';
import { decodeCheckpointRecord } from '../format/checkpoint-record.ts';
import {
  checkpointFolder,
  checkpointPath,
  dataFolder,
  dataPath,
  logPath,
} from '../format/names.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import type { BackupTarget } from '../target/backup-target.ts';

/**
 * Removes what no restore to a moment of the last days needs: checkpoints before the last one of
 * that time, the log before it, and pieces that no checkpoint uses.
 */
export class Retention {
  readonly #target: BackupTarget;
  readonly #keepMs: number;
  /**
   * Pieces that no checkpoint used at the last time. Only these are removed, because a former
   * leader may still be copying a checkpoint.
   */
  #unused = new Set<string>();

  /** @param keepMs Infinity keeps everything */
  constructor(target: BackupTarget, keepMs: number) {
    this.#target = target;
    this.#keepMs = keepMs;
  }

  /** The index of the oldest checkpoint that must be kept, or 0 for all. */
  oldestIndexOf(checkpoints: readonly StoredCheckpoint[], nowMs: number): LogIndex {
    return checkpoints.findLast(({ timeMs }) => timeMs <= nowMs - this.#keepMs)?.index ?? 0;
  }

  async apply(clusterId: string, nowMs: number): Promise<void> {
    if (this.#keepMs === Infinity) return;
    const { checkpoints, log } = await readCatalog(this.#target);
    const oldestIndex = this.oldestIndexOf(checkpoints, nowMs);
    const kept: StoredCheckpoint[] = [];
    for (const checkpoint of checkpoints) {
      if (checkpoint.index >= oldestIndex) kept.push(checkpoint);
      else await this.#target.remove(checkpointPath(checkpoint));
    }
    for (const piece of log) {
      if (piece.lastIndex <= oldestIndex) await this.#target.remove(logPath(piece));
    }
    // Nobody can say which pieces an archived checkpoint uses.
    const names = await this.#target.list(checkpointFolder, 'readable');
    const readable = new Set(names.map((name) => `${checkpointFolder}/${name}`));
    if (!kept.every((checkpoint) => readable.has(checkpointPath(checkpoint)))) return;
    const used = new Set<string>();
    for (const checkpoint of kept) {
      const bytes = await this.#target.read(checkpointPath(checkpoint));
      if (bytes === null) return;
      const { files } = decodeCheckpointRecord(clusterId, checkpoint, bytes);
      for (const { pieces } of files) for (const piece of pieces) used.add(piece);
    }
    await this.#removeUnused(used);
  }

  async #removeUnused(used: ReadonlySet<string>): Promise<void> {
    const unused = new Set<string>();
    for (const piece of await this.#target.list(dataFolder)) {
      if (used.has(piece)) continue;
      if (this.#unused.has(piece)) await this.#target.remove(dataPath(piece));
      else unused.add(piece);
    }
    this.#unused = unused;
  }
}
