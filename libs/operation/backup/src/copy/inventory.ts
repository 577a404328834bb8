import { StorageError } from '@kiwi/kernel';
import type { LogIndex } from '@kiwi/raft-core';
import { checkpointPath, dataFolder, dataPath, logPath, readCatalog } from '../format/names.ts';
import { decodeCheckpointRecord } from '../format/checkpoint-record.ts';
import { chainFrom } from '../format/log-piece.ts';
import type { StoredCheckpoint, StoredLogPiece } from '../format/names.ts';
import type { BackupTarget } from '../backup-target.ts';

/** What a listing of the target has found. */
export interface TargetContents {
  /** The newest checkpoint, if it is complete and the log after it has no gap. */
  readonly restorable: StoredCheckpoint | null;
  /** The paths of the files that a restore may need and that are gone, archived or unreadable. */
  readonly lost: readonly string[];
}

/**
 * Finds the files that something else has removed or archived, such as a lifecycle rule. It expects
 * those that it has seen or this node has written, and the pieces of all checkpoints.
 */
export class Inventory {
  readonly #target: BackupTarget;
  /** The keys of these maps are paths. */
  readonly #checkpoints = new Map<string, StoredCheckpoint>();
  readonly #log = new Map<string, StoredLogPiece>();

  constructor(target: BackupTarget) {
    this.#target = target;
  }

  get checkpoints(): StoredCheckpoint[] {
    return [...this.#checkpoints.values()].sort((a, b) => a.index - b.index);
  }

  expectCheckpoint(checkpoint: StoredCheckpoint): void {
    this.#checkpoints.set(checkpointPath(checkpoint), checkpoint);
  }

  expectLog(piece: StoredLogPiece): void {
    this.#log.set(logPath(piece), piece);
  }

  /** Expects nothing that only a moment before the checkpoint with this index needs. */
  forgetBefore(oldestIndex: LogIndex): void {
    for (const [path, { index }] of this.#checkpoints) {
      if (index < oldestIndex) this.#checkpoints.delete(path);
    }
    for (const [path, { lastIndex }] of this.#log) {
      if (lastIndex <= oldestIndex) this.#log.delete(path);
    }
  }

  /**
   * @param nextIndex the first entry that is not copied yet
   * @param oldestIndexOf which of these checkpoints is the oldest that must be kept
   */
  async take(
    clusterId: string,
    nextIndex: LogIndex,
    oldestIndexOf: (checkpoints: readonly StoredCheckpoint[]) => LogIndex,
  ): Promise<TargetContents> {
    this.forgetBefore(oldestIndexOf(this.checkpoints));
    const { checkpoints, log } = await readCatalog(this.#target, 'readable');
    const pieces = new Set(await this.#target.list(dataFolder, 'readable'));
    const found = new Set([...checkpoints.map(checkpointPath), ...log.map(logPath)]);
    // Later pieces are being written during the listing.
    const due = [...this.#log].filter(([, { lastIndex }]) => lastIndex < nextIndex);
    const lost = new Set(due.map(([path]) => path).filter((path) => !found.has(path)));
    let complete: StoredCheckpoint | null = null;
    for (const checkpoint of this.checkpoints) {
      const path = checkpointPath(checkpoint);
      const used = found.has(path) ? await this.#piecesOf(clusterId, checkpoint) : null;
      const missing = used?.filter((piece) => !pieces.has(piece)).map(dataPath) ?? [path];
      for (const one of missing) lost.add(one);
      complete = missing.length === 0 ? checkpoint : null;
    }
    const end =
      complete && (chainFrom(log, complete.index + 1).at(-1)?.lastIndex ?? complete.index);
    return { restorable: end !== null && end + 1 >= nextIndex ? complete : null, lost: [...lost] };
  }

  /** Null when the record is gone or damaged. */
  async #piecesOf(clusterId: string, checkpoint: StoredCheckpoint): Promise<string[] | null> {
    const bytes = await this.#target.read(checkpointPath(checkpoint));
    if (bytes === null) return null;
    try {
      const { files } = decodeCheckpointRecord(clusterId, checkpoint, bytes);
      return files.flatMap(({ pieces }) => pieces);
    } catch (error) {
      if (error instanceof StorageError) return null;
      throw error;
    }
  }
}
