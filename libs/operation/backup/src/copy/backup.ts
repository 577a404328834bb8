import {
  messageOf,
  pause,
  randomUuid,
  realClock,
  realRandomness,
  silentLogger,
  StorageError,
} from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import { RaftError } from '@kiwi/raft-core';
import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { neededKeys } from '../encryption/key-history.ts';
import { LostFileError, targetError } from '../errors.ts';
import type { RemovedNames, StoredProgress } from '../format/progress.ts';
import { withoutRemoved } from '../format/unlisted.ts';
import { PagedReader } from '../restore/backup-reader.ts';
import { BackupHealth } from './backup-health.ts';
import { BackupSession } from './backup-session.ts';
import type { SessionComponents } from './backup-session.ts';
import type { BackupSource, BackupStatus } from './backup-source.ts';
import { CheckpointCopier } from './checkpoint-copier.ts';
import { Continuity } from './continuity.ts';
import { Inventory } from './inventory.ts';
import { Ownership } from './ownership.ts';
import { PieceCollector } from './piece-collector.ts';
import { RestoreCheck } from './restore-check.ts';
import { Retention } from './retention.ts';

/** The longest pause after failures. */
const pauseMaxMs = 60_000;
/** How often a node looks whether it leads by now, or whether a lease has ended. */
const standbyMs = 1_000;
const dayMs = 86_400_000;
/** With this much new log, the next copy begins at once, before the node drops the log. */
const urgentBytes = 4 * 1024 * 1024;
/** The backup asks the node to keep this much log for it, at most. */
const heldBytesMax = 256 * 1024 * 1024;
/** A backup on request gives up after this many sessions. */
const attemptsMax = 5;

export interface BackupOptions {
  readonly source: BackupSource;
  readonly target: BackupTarget;
  /** How often new log is copied. */
  readonly intervalMs: number;
  /** The number of days for which every moment can be restored; 0 means forever. */
  readonly keepDays: number;
  /**
   * Removes other files that only moments before the oldest checkpoint needed. If it resolves with
   * true, more are left, and it is called again.
   */
  readonly afterRetention?: (() => Promise<unknown>) | undefined;
  /** The release of Kiwi, recorded in the backup. */
  readonly release: string;
  /** Returns Unix milliseconds. */
  readonly wallClock: () => number;
  /** A clock in ms that nobody can set. The default is `performance.now`. */
  readonly monotonicClock?: () => number;
  /** It tells this process from that of a copy of the cluster. The default is random. */
  readonly writerId?: string;
  /** For pauses. Default: the clock of the process. */
  readonly clock?: Clock;
  readonly logger?: Logger;
}

/** A backup that was made on request. */
export interface FinishedBackup {
  readonly target: string;
  /** It contains everything up to here. */
  readonly index: LogIndex;
  /** See `BackupStatus`. The present moment needs none of them. */
  readonly lostFiles: number;
  /** With encryption: the keys that its files need, each with its position in the file, or 0. */
  readonly keys?: readonly { readonly id: string; readonly position: number }[];
}

/**
 * Copies checkpoints and the log continuously while this node leads. It never disturbs the cluster:
 * if the target is slow, full or away, the copy lags behind and the status says why.
 */
export class Backup {
  readonly #options: BackupOptions;
  readonly #clock: Clock;
  readonly #monotonicClock: () => number;
  readonly #logger: Logger;
  readonly #checkpoints: CheckpointCopier;
  readonly #retention: Retention;
  readonly #writerId: string;
  readonly #ownership: Ownership;
  readonly #restoreCheck: RestoreCheck;
  readonly #removed: RemovedNames = {};
  /** Its listings begin after the removed files. */
  readonly #target: BackupTarget;
  readonly #health: BackupHealth;
  #continuity: Continuity;
  #inventory: Inventory;
  #collector: PieceCollector;
  #isClearingBacklog = false;
  #session: Promise<BackupSession> | null = null;
  /** The session that has copied the log last, until it ends. */
  #working: BackupSession | null = null;
  /** One copy of the log runs at a time, so that each knows what the target must have. */
  #copyingLog: Promise<unknown> = Promise.resolve();
  #isCopyingCheckpoint = false;
  /** A failed copy of a checkpoint is not repeated before this time of the monotonic clock. */
  #checkpointRetryMs = -Infinity;
  #isStopped = false;
  /** Written to the log since the last copy began. */
  #writtenBytes = 0;
  /** Written to the log since the last successful copy began. */
  #uncopiedBytes = 0;
  #wake: () => void = () => undefined;
  #running: Promise<void> = Promise.resolve();
  /** A restore has everything that was applied at this time. Null while another node copies. */
  #caughtUpMs: number | null = null;
  #nextIndex: LogIndex = 0;
  #checkpointCount = 0;
  #copiedBytes = 0;

  constructor(options: BackupOptions) {
    this.#options = options;
    this.#logger = options.logger ?? silentLogger;
    this.#clock = options.clock ?? realClock;
    const { source, wallClock, writerId = randomUuid(realRandomness) } = options;
    const target = withoutRemoved(options.target, this.#removed);
    this.#target = target;
    this.#checkpoints = new CheckpointCopier(target, this.#clock, this.#copied);
    this.#health = new BackupHealth(this.#logger);
    this.#continuity = new Continuity(target);
    this.#inventory = new Inventory(target);
    this.#collector = new PieceCollector(target);
    const keepMs = options.keepDays === 0 ? Infinity : options.keepDays * dayMs;
    const monotonicClock = options.monotonicClock ?? (() => performance.now());
    this.#monotonicClock = monotonicClock;
    this.#retention = new Retention(target, keepMs, monotonicClock);
    this.#writerId = writerId;
    this.#ownership = new Ownership({ source, target, writerId, wallClock, monotonicClock });
    this.#restoreCheck = new RestoreCheck(source, options.target, this.#ownership);
  }

  get status(): BackupStatus {
    const { source, wallClock } = this.#options;
    const sinceMs = this.#isMine ? this.#caughtUpMs : null;
    const isRestorable = this.#working?.isRestorable === true;
    const isBehind = sinceMs !== null && (!isRestorable || this.#nextIndex <= source.appliedIndex);
    const { lastSuccessMs, lastError, lostFiles, wasExchanged, failures } = this.#health;
    return {
      isCopying: this.#isMine,
      isRestorable,
      lagMs: isBehind ? Math.max(0, wallClock() - sinceMs) : 0,
      lastSuccessMs,
      lastError,
      lostFiles,
      wasExchanged,
      failures,
      checkpoints: this.#checkpointCount,
      copiedBytes: this.#copiedBytes,
      keysChecksum: this.#options.target.keys?.checksum ?? 0,
    };
  }

  /**
   * The first entry that the node should keep, because a gap in the log costs the copy of another
   * checkpoint. It is Infinity while the target fails or is far behind.
   */
  get firstNeededIndex(): LogIndex {
    const isKeepingUp = this.#health.failuresInARow === 0 && this.#uncopiedBytes <= heldBytesMax;
    return this.#isMine && isKeepingUp ? Math.max(1, this.#nextIndex) : Infinity;
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Reports a write to the log of this node. */
  written(bytes: number): void {
    this.#writtenBytes += bytes;
    this.#uncopiedBytes += bytes;
    if (this.#writtenBytes >= urgentBytes && this.#health.failuresInARow === 0) this.#wake();
  }

  /** Copies the rest of the log, so that the backup of a stopped cluster is complete. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#wake();
    await this.#running;
    if (this.#isMine) {
      await this.#copyLog();
      await this.#copyMissingCheckpoint();
    } else if (this.#options.source.isLeader) {
      this.#logger.warn('backup_incomplete', { reason: 'the cluster has no id yet' });
    }
    this.#endSession();
  }

  /** Stops without copying the rest. A request that the target has received may still complete. */
  abandon(): void {
    this.#isStopped = true;
    this.#wake();
    this.#endSession();
  }

  /**
   * Makes a checkpoint and copies it with the log up to now.
   *
   * @throws StorageError `KIWI_BACKUP_NOT_LEADER` on another node than the leader, and errors of
   *   the target
   */
  async now(): Promise<FinishedBackup> {
    for (let attempt = 1; ; attempt++) {
      const outcome = await this.#copyAll();
      if (typeof outcome !== 'string') return outcome;
      if (attempt < attemptsMax) continue;
      const what = `was interrupted ${attemptsMax} times, last because ${outcome}`;
      throw targetError(this.#options.target.name, what);
    }
  }

  /** Resolves with the reason if a new session must continue, as behind a gap in the log. */
  async #copyAll(): Promise<FinishedBackup | string> {
    const { source, target } = this.#options;
    if (!this.#isMine) {
      const text = 'The leader makes the backup, and this node is not the leader.';
      throw new StorageError('KIWI_BACKUP_NOT_LEADER', text);
    }
    let session: BackupSession | undefined;
    try {
      // First the log, because a checkpoint may shorten it.
      session = await this.#copyLogInTurn('request');
      await source.save();
      const index = source.appliedIndex;
      await this.#copyCheckpoint(session, true);
      if ((await this.#copyLogInTurn('request')) !== session) {
        return this.#health.lastError ?? 'something else has changed it';
      }
      this.#succeeded(session);
      return {
        target: target.name,
        index,
        lostFiles: this.#health.lostFiles,
        ...(await this.#neededKeys()),
      };
    } catch (error) {
      // The continuous copy has ended the session, and has reported the reason.
      if (session?.isEnded === true && !this.#isStopped)
        return this.#health.lastError ?? messageOf(error);
      this.#failed(error);
      const isGap = error instanceof RaftError && error.code === 'RAFT_COMPACTED';
      if (isGap || error instanceof LostFileError) return error.message;
      throw error;
    }
  }

  async #neededKeys(): Promise<Pick<FinishedBackup, 'keys'>> {
    const { target } = this.#options;
    if (target.keys === undefined) return {};
    const { checkpoints, unlisted } = await PagedReader.open(target, {}, false, 1);
    const oldestIndex = unlisted.length === 0 ? (checkpoints[0]?.index ?? 0) : 0;
    const known = target.keys.all.map(({ id }) => id);
    const ids = await neededKeys(target, oldestIndex);
    return { keys: ids.map((id) => ({ id, position: known.indexOf(id) + 1 })) };
  }

  /** Whether this node makes the backup at present. */
  get #isMine(): boolean {
    const { isLeader, clusterId } = this.#options.source;
    return isLeader && clusterId !== '';
  }

  async #run(): Promise<void> {
    const { intervalMs } = this.#options;
    while (!this.#isStopped) {
      this.#writtenBytes = 0;
      if (!this.#isMine) {
        this.#leaveToOthers();
        // Its metrics say which keys it has. A bad file is a failure once it leads.
        const { keys } = this.#options.target;
        if (keys !== undefined) await keys.refresh().catch(() => undefined);
        await this.#pause(Math.min(intervalMs, standbyMs));
        continue;
      }
      await this.#copyLog();
      const pauseMs = Math.min(intervalMs * 2 ** this.#health.failuresInARow, pauseMaxMs);
      await this.#pause(Math.max(pauseMs, intervalMs));
    }
  }

  async #copyLog(): Promise<void> {
    const beganMs = this.#options.wallClock();
    const dueBytes = this.#uncopiedBytes;
    this.#caughtUpMs ??= beganMs;
    try {
      const session = await this.#copyLogInTurn(this.#isStopped ? 'last' : 'routine');
      if (session.isRestorable) this.#caughtUpMs = beganMs;
      this.#uncopiedBytes = Math.max(0, this.#uncopiedBytes - dueBytes);
      const isDue = session.isCheckpointDue && this.#monotonicClock() >= this.#checkpointRetryMs;
      if (isDue && !this.#isCopyingCheckpoint && !this.#isStopped) {
        // Meanwhile the log continues, because the node keeps only the newest part of its own.
        void this.#copyDueCheckpoint(session);
      }
      if (!this.#isClearingBacklog && !this.#isStopped) void this.#clearBacklog(session);
      this.#succeeded(session);
    } catch (error) {
      this.#failed(error);
    }
  }

  #copyLogInTurn(occasion: Parameters<BackupSession['copyLog']>[0]): Promise<BackupSession> {
    const copied = this.#copyingLog.then(async () => {
      const session = await this.#claimedSession();
      await session.copyLog(occasion);
      if (!session.isEnded) this.#working = session;
      return session;
    });
    this.#copyingLog = copied.catch(() => undefined);
    return copied;
  }

  async #copyDueCheckpoint(session: BackupSession): Promise<void> {
    const wasRestorable = session.isRestorable;
    try {
      await this.#copyCheckpoint(session, false);
      // The next copy of the log reports the success.
      if (!wasRestorable && session.isRestorable) this.#wake();
    } catch (error) {
      if (!session.isEnded) this.#failed(error);
    }
  }

  async #clearBacklog(session: BackupSession): Promise<void> {
    this.#isClearingBacklog = true;
    await session.clearBacklog().catch((error: unknown) => {
      if (!session.isEnded) this.#failed(error);
    });
    this.#isClearingBacklog = false;
  }

  /** The log alone restores nothing, and after a failure it may have a gap. */
  async #copyMissingCheckpoint(): Promise<void> {
    const session = this.#working;
    if (session === null || session.isRestorable) return;
    if (this.#inventory.hasCheckpoints && this.#health.lastError === null) return;
    try {
      await this.#copyCheckpoint(session, false);
    } catch (error) {
      this.#failed(error);
    }
  }

  async #copyCheckpoint(session: BackupSession, isWanted: boolean): Promise<void> {
    this.#isCopyingCheckpoint = true;
    try {
      if (await session.copyCheckpoint(isWanted)) this.#checkpointCount++;
    } catch (error) {
      if (!session.isEnded) this.#checkpointRetryMs = this.#monotonicClock() + pauseMaxMs;
      throw error;
    } finally {
      this.#isCopyingCheckpoint = false;
    }
  }

  /** A new session begins when the target was emptied or replaced. */
  async #claimedSession(): Promise<BackupSession> {
    const { keys } = this.#options.target;
    const key = keys?.current.id;
    if (keys !== undefined) await keys.refresh();
    if (keys?.current.id !== key) this.#endSession();
    const progress = await this.#ownProgress();
    await this.#checkContinuity(progress);
    const session = await this.#begunSession(progress);
    if (await session.isClaimed()) return session;
    this.#logger.warn('backup_claim_lost');
    if (!session.isEnded) this.#endSession();
    return this.#begunSession(progress);
  }

  /** The copy goes on at once in whatever the target is now. */
  async #checkContinuity(progress: StoredProgress | null): Promise<void> {
    try {
      if (await this.#continuity.isUnchanged(progress)) return;
      this.#endSession();
      this.#collector = new PieceCollector(this.#target);
    } catch (error) {
      if (!(error instanceof LostFileError)) throw error;
      this.#failed(error);
    }
  }

  /** Waits until the target is free. @throws StorageError `KIWI_BACKUP_FOREIGN` */
  async #ownProgress(): Promise<StoredProgress | null> {
    for (;;) {
      const progress = await this.#ownership.check();
      if (progress !== 'leased') return progress;
      if (this.#isStopped || !this.#isMine)
        throw targetError(this.#target.name, 'is still leased to the process that wrote it last');
      await pause(this.#clock, Math.min(this.#options.intervalMs, standbyMs));
    }
  }

  #begunSession(progress: StoredProgress | null): Promise<BackupSession> {
    const { source, release, intervalMs, wallClock, afterRetention } = this.#options;
    const components: SessionComponents = {
      source,
      target: this.#target,
      release,
      intervalMs,
      wallClock,
      afterRetention,
      checkpoints: this.#checkpoints,
      continuity: this.#continuity,
      retention: this.#retention,
      collector: this.#collector,
      inventory: this.#inventory,
      ownership: this.#ownership,
      restoreCheck: this.#restoreCheck,
      removed: this.#removed,
      writerId: this.#writerId,
      copied: this.#copied,
      checked: (lost) => this.#health.checked(lost),
      logger: this.#logger,
    };
    return (this.#session ??= BackupSession.begin(components, progress));
  }

  #leaveToOthers(): void {
    this.#endSession();
    // The next leader removes old files without telling this node.
    this.#inventory = new Inventory(this.#target);
    this.#collector = new PieceCollector(this.#target);
    this.#continuity = new Continuity(this.#target);
    this.#health.forget();
    this.#caughtUpMs = null;
    this.#nextIndex = 0;
    this.#uncopiedBytes = 0;
  }

  /** The next session looks again at what is there. */
  #endSession(): void {
    this.#session?.then(
      (session) => session.end(),
      () => undefined,
    );
    this.#session = this.#working = null;
  }

  readonly #copied = (bytes: number): void => void (this.#copiedBytes += bytes);

  /** The log is copied. */
  #succeeded(session: BackupSession): void {
    if (session !== this.#working) return;
    this.#nextIndex = session.nextIndex;
    this.#health.failuresInARow = 0;
    if (session.isRestorable) this.#health.lastSuccessMs = this.#options.wallClock();
    if (!session.isCheckpointDue) this.#health.recovered();
  }

  #failed(error: unknown): void {
    this.#health.failed(error);
    this.#endSession();
    if (!(error instanceof LostFileError)) return;
    this.#checkpointRetryMs = -Infinity;
    // What no checkpoint of one place uses, those of another may need.
    this.#collector = new PieceCollector(this.#target);
  }

  #pause(ms: number): Promise<void> {
    const isUrgent = this.#writtenBytes >= urgentBytes && this.#health.failuresInARow === 0;
    if (this.#isStopped || isUrgent) return Promise.resolve();
    return new Promise((resolve) => {
      const cancel = this.#clock.schedule(ms, resolve);
      this.#wake = () => {
        cancel();
        resolve();
      };
    });
  }
}
