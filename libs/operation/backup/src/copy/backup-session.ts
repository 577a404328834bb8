import { isDeepStrictEqual } from 'node:util';
import type { Logger } from '@kiwi/kernel';
import type { LogIndex, Term } from '@kiwi/raft-core';
import { recordKey } from '../encryption/key-history.ts';
import { damagedError, nullIfUnreadable } from '../errors.ts';
import { claimTarget, readClaim } from '../format/claim.ts';
import { checkpointFolder, claimPath, dataFolder, logFolder } from '../format/names.ts';
import type { StoredCheckpoint } from '../format/names.ts';
import { writeProgress } from '../format/progress.ts';
import type { Progress, RemovedNames, StoredProgress } from '../format/progress.ts';
import type { BackupTarget } from '../backup-target.ts';
import type { BackupSource } from './backup-source.ts';
import type { CheckpointCopier } from './checkpoint-copier.ts';
import type { Continuity } from './continuity.ts';
import type { Inventory } from './inventory.ts';
import { LogCopier } from './log-copier.ts';
import type { Ownership } from './ownership.ts';
import type { PieceCollector } from './piece-collector.ts';
import type { RestoreCheck } from './restore-check.ts';
import type { Retention } from './retention.ts';
import { findLastFiles } from './stored-end.ts';

/** Interval between two checkpoints in the backup, and between two checks of its files. */
const checkpointMs = 3_600_000;
/** How often an idle cluster records its progress in a target that may keep every version. */
const idleProgressMs = 60_000;
/** How often the leader finds the newest data as a restore would. */
const restoreCheckMs = 300_000;
/** A restart after a crash waits for the lease to end, so a long interval must not extend it. */
const leaseMsMax = 90_000;
/** A restore knows the files of another history by these last terms in the progress. */
const recordedTerms = 8;

/** A limited part of a long job. It resolves with whether more is left. */
type Step = () => Promise<boolean>;

export interface SessionComponents {
  readonly source: BackupSource;
  readonly target: BackupTarget;
  readonly checkpoints: CheckpointCopier;
  readonly continuity: Continuity;
  readonly retention: Retention;
  readonly collector: PieceCollector;
  readonly afterRetention: (() => Promise<unknown>) | undefined;
  readonly inventory: Inventory;
  readonly ownership: Ownership;
  readonly restoreCheck: RestoreCheck;
  /** The listings of `target` begin after these names. */
  readonly removed: RemovedNames;
  readonly writerId: string;
  readonly intervalMs: number;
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
  /** When a restore was last known to find the present, in Unix ms. */
  #restorableMs = -Infinity;
  #recorded: StoredProgress | null = null;
  #copying: Promise<unknown> = Promise.resolve();
  /** The jobs that take too long for anybody to wait for them. */
  readonly #backlog = new Set<Step>();

  private constructor(components: SessionComponents, log: LogCopier) {
    this.#components = components;
    this.#log = log;
  }

  /** @throws StorageError `KIWI_BACKUP_FOREIGN`, `KIWI_BACKUP_TARGET`, `KIWI_BACKUP_DAMAGED` */
  static async begin(
    components: SessionComponents,
    progress: StoredProgress | null,
  ): Promise<BackupSession> {
    const { source, target, inventory, removed, release, wallClock, logger } = components;
    const { clusterId } = source;
    await claimTarget(target, { clusterId, release });
    for (const folder of [checkpointFolder, logFolder])
      removed[folder] = progress?.removed?.[folder] ?? '';
    const { checkpoints, pieces, end } = await findLastFiles(source, target, progress);
    if (end.piece !== null) await components.ownership.checkPiece(end.piece, end.last);
    await recordKey(target, source.lastIndex + 1);
    const log = new LogCopier({
      source,
      target,
      end,
      wallClock,
      copied: (piece, bytes) => {
        inventory.log.expect(piece);
        components.restoreCheck.written(piece);
        components.continuity.wrotePiece(piece);
        components.copied(bytes);
      },
    });
    inventory.expectCheckpoints(checkpoints);
    for (const piece of pieces) inventory.log.expect(piece);
    const lastIndex = end.piece?.lastIndex ?? 0;
    if (lastIndex > 0 && log.nextIndex > lastIndex + 1) {
      logger.warn('backup_gap', { from: lastIndex + 1, to: log.nextIndex - 1 });
    }
    return new BackupSession(components, log);
  }

  /** Whether this session has found the present as a restore would. */
  get isRestorable(): boolean {
    return this.#checkpoint !== null && this.#restorableMs > -Infinity;
  }

  /** Whether `copyCheckpoint` has something to copy or to check. */
  get isCheckpointDue(): boolean {
    return this.#isInventoryDue || this.#isLongAgo(this.#restorableMs, restoreCheckMs);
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
   * @param occasion after a `routine` copy another follows soon, and none after the `last`
   */
  async copyLog(occasion: 'routine' | 'request' | 'last' = 'request'): Promise<void> {
    const { source, target, continuity } = this.#components;
    const { nextIndex } = this;
    // A leader that is deposed meanwhile must not claim its successor's term.
    const term = source.isLeader ? source.term : undefined;
    const progress = await source.confirmProgress();
    const lineage = source.lineage?.slice(-recordedTerms).map((one) => ({ ...one }));
    await this.#log.copy();
    const record = progress && { ...this.#recordOf(progress, term, occasion === 'last'), lineage };
    if (record !== null && (occasion !== 'routine' || !this.#canWait(record))) {
      await writeProgress(target, source.clusterId, record);
      this.#recorded = record;
      continuity.wroteProgress(record);
    } else if (this.nextIndex === nextIndex) return;
    await continuity.confirm();
  }

  #recordOf(progress: Progress, term: Term | undefined, isLast: boolean): StoredProgress {
    const { target, inventory, removed, writerId, intervalMs } = this.#components;
    const idleMs = target.mayKeepVersions === true ? idleProgressMs : 0;
    const leaseMs = isLast ? 0 : Math.min(leaseMsMax, idleMs + 2 * intervalMs + 1_000);
    return {
      ...progress,
      writer: term === undefined ? undefined : { id: writerId, term, leaseMs },
      checkpoint: inventory.checkpointsBefore(Infinity).at(-1),
      piece: this.#log.piece ?? undefined,
      removed: idleMs > 0 ? { ...removed } : undefined,
      digest: this.#log.digest ?? undefined,
    };
  }

  #canWait(record: StoredProgress): boolean {
    const last = this.#recorded;
    if (this.#components.target.mayKeepVersions !== true || last === null) return false;
    const isSame = isDeepStrictEqual({ ...record, timeMs: last.timeMs }, last);
    return isSame && Math.abs(record.timeMs - last.timeMs) < idleProgressMs;
  }

  /**
   * Checks the files, and copies a checkpoint if the newest one is old or cannot be restored. It
   * waits for a copy that is under way. Resolves with whether it has copied one, and rejects if a
   * restore would not find the present.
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

  get #isInventoryDue(): boolean {
    return this.#isLongAgo(this.#checkedMs) || this.#isOutdated;
  }

  get #isOutdated(): boolean {
    const last = this.#checkpoint;
    if (last === null) return true;
    return this.#isLongAgo(last.timeMs) && this.#components.source.appliedIndex > last.index;
  }

  /** A time in the future counts too, because it comes from a clock that was ahead. */
  #isLongAgo(timeMs: number, intervalMs = checkpointMs): boolean {
    return Math.abs(this.#components.wallClock() - timeMs) >= intervalMs;
  }

  async #copyCheckpoint(isWanted: boolean): Promise<boolean> {
    const isFirst = !this.#components.inventory.hasCheckpoints;
    const hasCopied = (isWanted || this.#isInventoryDue) && (await this.#renewCheckpoint(isWanted));
    // Nothing is removed from a backup that cannot be restored.
    const hasRepaired = await this.#checkRestore();
    if (hasCopied && !isFirst) {
      await this.#begin(this.#removeExpired);
      await this.#begin(this.#removeOthers);
    }
    return hasCopied || hasRepaired;
  }

  /** Resolves with whether it has copied a checkpoint to make up for a lost file. */
  async #checkRestore(): Promise<boolean> {
    const { source, restoreCheck, continuity, wallClock } = this.#components;
    const run = async (): Promise<true> => {
      if (this.#checkpoint !== null) await restoreCheck.run(this.#checkpoint, this.nextIndex - 1);
      return true;
    };
    const isBroken = (await run().catch(nullIfUnreadable)) === null;
    if (isBroken) {
      this.#foundBroken();
      await this.#check();
      await source.save();
      await this.#copyHeld();
      await this.#verify();
      await run();
    }
    this.#ended.signal.throwIfAborted();
    this.#restorableMs = wallClock();
    if (this.#checkpoint !== null) continuity.foundCheckpoint(this.#checkpoint);
    return isBroken;
  }

  async #renewCheckpoint(isWanted: boolean): Promise<boolean> {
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
    const isRestorable = this.#checkpoint !== null;
    if (isRestorable && this.#isOutdated) await source.save();
    if (!(await this.#copyHeld())) return false;
    // The copy may have replaced lost pieces.
    if (!isRestorable || lost.length > 0) await this.#verify();
    return true;
  }

  readonly #reorganize: Step = async () => {
    for (const folder of [logFolder, checkpointFolder, dataFolder]) {
      if (await this.#components.target.reorganize?.(folder)) return true;
    }
    return false;
  };

  readonly #removeExpired: Step = async () => {
    const { inventory, retention, removed, wallClock } = this.#components;
    const oldest = await retention.oldest(wallClock());
    if (oldest.oldestIndex === 0) return false;
    inventory.forgetBefore(oldest.oldestIndex);
    if (await retention.remove(oldest, removed, this.#ended.signal)) return true;
    await this.#begin(this.#removePieces);
    return false;
  };

  readonly #removePieces: Step = async () => {
    const { source, collector } = this.#components;
    const newest = this.#checkpoint;
    if (newest === null) return false;
    const { clusterId } = source;
    return collector.step({ clusterId, newest, salt: this.nextIndex, signal: this.#ended.signal });
  };

  readonly #removeOthers: Step = async () => (await this.#components.afterRetention?.()) === true;

  /** Makes sure that the present can be restored, after a checkpoint was copied. */
  async #verify(): Promise<void> {
    await this.#check();
    if (this.#checkpoint !== null) return;
    // The log after the node's last checkpoint is among what is lost.
    await this.#components.source.save();
    await this.#copyHeld();
    const [path = claimPath] = await this.#check();
    if (this.#checkpoint === null) throw damagedError(path, 'is missing or archived');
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
    this.#checkpoint = restorable;
    if (restorable === null) this.#foundBroken();
    this.#checkedMs = nowMs;
    checked(lost);
    return lost;
  }

  #foundBroken(): void {
    this.#restorableMs = -Infinity;
    this.#components.continuity.forgetFiles();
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
      const earlier = inventory.checkpointsBefore(index);
      await checkpoints.copy(source.clusterId, held, earlier, this.#ended.signal);
      this.#checkpoint = { index, term, timeMs };
      inventory.expectCheckpoints([this.#checkpoint]);
      return true;
    } finally {
      await held.release();
    }
  }
}
