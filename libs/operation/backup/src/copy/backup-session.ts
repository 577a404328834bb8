import type { Logger } from '@kiwi/kernel';
import type { LogIndex } from '@kiwi/raft-core';
import { recordKey } from '../encryption/key-history.ts';
import { damagedError } from '../errors.ts';
import { answerFiles, pagesBackwards } from '../format/listing.ts';
import {
  checkpointFolder,
  checkpointsIn,
  claimPath,
  dataFolder,
  logFolder,
  logPiecesIn,
} from '../format/names.ts';
import { overlapMax } from '../format/stored-log.ts';
import { claimTarget, readClaim, writeProgress } from '../format/claim.ts';
import type { Progress } from '../format/claim.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import type { BackupTarget, ListedFile } from '../backup-target.ts';
import type { BackupSource } from './backup-source.ts';
import type { CheckpointCopier } from './checkpoint-copier.ts';
import type { Inventory } from './inventory.ts';
import { LogCopier } from './log-copier.ts';
import type { PieceCollector } from './piece-collector.ts';
import type { Retention } from './retention.ts';

/** Interval between two checkpoints in the backup, and between two checks of its files. */
const checkpointMs = 3_600_000;
/** How often an idle cluster records its progress in a target that may keep every version. */
const idleProgressMs = 60_000;

/** A limited part of a long job. It resolves with whether more is left. */
type Step = () => Promise<boolean>;

export interface SessionComponents {
  readonly source: BackupSource;
  readonly target: BackupTarget;
  readonly checkpoints: CheckpointCopier;
  readonly retention: Retention;
  readonly collector: PieceCollector;
  readonly afterRetention: (() => Promise<unknown>) | undefined;
  readonly inventory: Inventory;
  readonly release: string;
  /** Returns Unix milliseconds. */
  readonly wallClock: () => number;
  readonly copied: (bytes: number) => void;
  /** Hears after each check which files are lost. */
  readonly checked: (lost: readonly string[]) => void;
  readonly logger: Logger;
}

/** One backup run. It starts by finding the end of the stored log, and ends at the first error. */
export class BackupSession {
  readonly #components: SessionComponents;
  readonly #log: LogCopier;
  readonly #ended = new AbortController();
  /** The newest checkpoint from which the log reaches up to now. Null before the first check. */
  #checkpoint: StoredCheckpoint | null = null;
  /** When the files were last checked, in Unix ms. */
  #checkedMs = -Infinity;
  #recorded: Progress | null = null;
  #copying: Promise<unknown> = Promise.resolve();
  /** The jobs that take too long for anybody to wait for them. */
  readonly #backlog = new Set<Step>();

  private constructor(components: SessionComponents, log: LogCopier) {
    this.#components = components;
    this.#log = log;
  }

  /** @throws StorageError `KIWI_BACKUP_FOREIGN`, `KIWI_BACKUP_TARGET`, `KIWI_BACKUP_DAMAGED` */
  static async begin(components: SessionComponents): Promise<BackupSession> {
    const { source, target, inventory, release, wallClock, logger } = components;
    const { clusterId } = source;
    await claimTarget(target, { clusterId, release });
    const near = source.appliedIndex;
    await recordKey(target, source.lastIndex + 1);
    const checkpoints = await lastOf(target, checkpointFolder, near, checkpointsIn);
    const stored = await lastOf(target, logFolder, near, logPiecesIn);
    const log = new LogCopier({
      ...{ source, target, stored, wallClock },
      copied: (piece, bytes) => {
        inventory.log.expect(piece);
        components.copied(bytes);
      },
    });
    inventory.expectCheckpoints(checkpoints);
    for (const piece of stored) inventory.log.expect(piece);
    const lastIndex = stored.reduce((max, piece) => Math.max(max, piece.lastIndex), 0);
    if (lastIndex > 0 && log.nextIndex > lastIndex + 1) {
      logger.warn('backup_gap', { from: lastIndex + 1, to: log.nextIndex - 1 });
    }
    return new BackupSession(components, log);
  }

  /** Without one, nothing can be restored. */
  get hasCheckpoint(): boolean {
    return this.#checkpoint !== null;
  }

  get isCheckpointDue(): boolean {
    return this.#checkpoint === null || this.#isLongAgo(this.#checkedMs) || this.#isOutdated;
  }

  /** The first entry that is not copied yet. */
  get nextIndex(): LogIndex {
    return this.#log.nextIndex;
  }

  /** Whether the target still has this cluster's claim. It may have been emptied or replaced. */
  async isClaimed(): Promise<boolean> {
    const { source, target } = this.#components;
    return (await readClaim(target))?.clusterId === source.clusterId;
  }

  /**
   * Copies the log, and records up to which moment the backup is complete.
   *
   * @param isRoutine whether another copy follows soon, and nobody waits for this one
   */
  async copyLog(isRoutine = false): Promise<void> {
    const { source, target } = this.#components;
    const progress = await source.confirmProgress();
    await this.#log.copy();
    if (progress === null || (isRoutine && this.#canWait(progress))) return;
    await writeProgress(target, source.clusterId, progress);
    this.#recorded = progress;
  }

  #canWait({ index, timeMs }: Progress): boolean {
    const last = this.#recorded;
    if (this.#components.target.mayKeepVersions !== true || last?.index !== index) return false;
    return Math.abs(timeMs - last.timeMs) < idleProgressMs;
  }

  /**
   * Checks the files, and copies a checkpoint if the newest one is old or cannot be restored. It
   * waits for a copy that is under way. Resolves with whether it has copied one.
   *
   * @param isWanted copy the node's checkpoint in any case, unless the target has it
   */
  copyCheckpoint(isWanted: boolean): Promise<boolean> {
    return this.#inTurn(() => this.#copyCheckpoint(isWanted));
  }

  /** Finishes the cleanup that a checkpoint has begun. Checkpoints get their turn in between. */
  async clearBacklog(): Promise<void> {
    for (const step of this.#backlog) {
      if (this.isEnded) return;
      await this.#inTurn(async () => (this.#backlog.has(step) ? this.#begin(step) : undefined));
    }
  }

  #inTurn<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#copying.then(work);
    this.#copying = done.catch(() => undefined);
    return done;
  }

  async #begin(step: Step): Promise<void> {
    this.#backlog.delete(step);
    if (await step()) this.#backlog.add(step);
  }

  get isEnded(): boolean {
    return this.#ended.signal.aborted;
  }

  /** Stops copying a checkpoint. */
  end(): void {
    this.#ended.abort(new Error('this node no longer makes the backup'));
  }

  get #isOutdated(): boolean {
    const last = this.#checkpoint;
    if (last === null) return true;
    return this.#isLongAgo(last.timeMs) && this.#components.source.appliedIndex > last.index;
  }

  /** A time in the future counts too, because it comes from a clock that was ahead. */
  #isLongAgo(timeMs: number): boolean {
    return Math.abs(this.#components.wallClock() - timeMs) >= checkpointMs;
  }

  async #copyCheckpoint(isWanted: boolean): Promise<boolean> {
    const { source, target, inventory, release } = this.#components;
    const { clusterId } = source;
    // Nothing before the first checkpoint can be restored, so it waits for no check.
    if (!inventory.hasCheckpoints) {
      if (!(await this.#copyHeld())) return false;
      await this.#verify();
      return true;
    }
    await claimTarget(target, { clusterId, release });
    for (const folder of ['', checkpointFolder, dataFolder, logFolder]) {
      await target.removeUnfinished(folder);
    }
    if (target.reorganize) this.#backlog.add(this.#reorganize);
    const lost = await this.#check();
    if (!isWanted && !this.#isOutdated) return false;
    const isRestorable = this.hasCheckpoint;
    if (isRestorable && this.#isOutdated) await source.save();
    if (!(await this.#copyHeld())) return false;
    // The copy may have replaced lost pieces.
    if (!isRestorable || lost.length > 0) await this.#verify();
    await this.#begin(this.#removeExpired);
    await this.#begin(this.#removeOthers);
    return true;
  }

  readonly #reorganize: Step = async () => {
    for (const folder of [logFolder, checkpointFolder, dataFolder]) {
      if (await this.#components.target.reorganize?.(folder)) return true;
    }
    return false;
  };

  readonly #removeExpired: Step = async () => {
    const { inventory, retention, wallClock } = this.#components;
    const oldest = await retention.oldest(wallClock());
    if (oldest.oldestIndex === 0) return false;
    inventory.forgetBefore(oldest.oldestIndex);
    if (await retention.remove(oldest, this.#ended.signal)) return true;
    await this.#begin(this.#removePieces);
    return false;
  };

  readonly #removePieces: Step = () => {
    const { source, collector } = this.#components;
    return collector.step(source.clusterId, this.nextIndex, this.#ended.signal);
  };

  readonly #removeOthers: Step = async () => (await this.#components.afterRetention?.()) === true;

  /** Makes sure that the present can be restored, after a checkpoint was copied. */
  async #verify(): Promise<void> {
    await this.#check();
    if (this.hasCheckpoint) return;
    // The log after the node's last checkpoint is among what is lost.
    await this.#components.source.save();
    await this.#copyHeld();
    const [path = claimPath] = await this.#check();
    if (!this.hasCheckpoint) throw damagedError(path, 'is missing or archived');
  }

  async #check(): Promise<readonly string[]> {
    const { source, inventory, retention, wallClock, checked } = this.#components;
    const nowMs = wallClock();
    const { checkpoints, oldestIndex } = await retention.oldest(nowMs);
    inventory.expectCheckpoints(checkpoints.filter(({ index }) => index <= source.appliedIndex));
    const { restorable, lost } = await inventory.take(
      source.clusterId,
      this.nextIndex,
      oldestIndex,
    );
    this.#ended.signal.throwIfAborted();
    [this.#checkpoint, this.#checkedMs] = [restorable, nowMs];
    checked(lost);
    return lost;
  }

  async #copyHeld(): Promise<boolean> {
    const { source, checkpoints, inventory } = this.#components;
    let held = source.checkpoint();
    if (held === null) {
      await source.save();
      held = source.checkpoint();
    }
    // Nothing was written yet.
    if (held === null) return false;
    try {
      const { index, term, timeMs } = held;
      if (index === this.#checkpoint?.index) return false;
      await checkpoints.copy(source.clusterId, held, this.#ended.signal);
      this.#checkpoint = { index, term, timeMs };
      inventory.expectCheckpoints([this.#checkpoint]);
      return true;
    } finally {
      await held.release();
    }
  }
}

/** The last files of a folder. */
async function lastOf<T>(
  target: BackupTarget,
  folder: string,
  near: LogIndex,
  parse: (page: readonly ListedFile[]) => T[],
): Promise<T[]> {
  const found: T[] = [];
  for await (const page of pagesBackwards(target, folder, { near, limit: answerFiles })) {
    if (found.unshift(...parse(page)) >= overlapMax) break;
  }
  return found;
}
