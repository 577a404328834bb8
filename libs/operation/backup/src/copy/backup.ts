import {
  messageOf,
  randomUuid,
  realClock,
  realRandomness,
  silentLogger,
  StorageError,
} from '@kiwi/kernel';
import { RaftError } from '@kiwi/raft-core';
import type { LogIndex } from '@kiwi/raft-core';
import { LostFileError, targetError } from '../errors.ts';
import { BackupHealth } from './backup-health.ts';
import type { BackupOptions, CompleteOptions } from './backup-options.ts';
import type { BackupSession } from './backup-session.ts';
import type { BackupStatus } from './backup-source.ts';
import { CopyPace } from './copy-pace.ts';
import { neededKeys } from './needed-keys.ts';
import type { NeededKeys } from './needed-keys.ts';
import { Sessions, standbyMs } from './sessions.ts';

/** The longest pause after failures. */
const pauseMaxMs = 60_000;
/** A backup on request gives up after this many sessions. */
const attemptsMax = 5;

/** A backup that was made on request. */
export interface FinishedBackup extends NeededKeys {
  readonly target: string;
  /** It contains everything up to here. */
  readonly index: LogIndex;
  /** See `BackupStatus`. The present moment needs none of them. */
  readonly lostFiles: number;
}

/**
 * Copies checkpoints and the log continuously while this node leads. It never disturbs the cluster:
 * if the target is slow, full or away, the copy lags behind and the status says why.
 */
export class Backup {
  readonly #options: CompleteOptions;
  readonly #health: BackupHealth;
  readonly #pace: CopyPace;
  readonly #sessions: Sessions;
  #isClearingBacklog = false;
  #isCopyingCheckpoint = false;
  /** A failed copy of a checkpoint is not repeated before this time of the monotonic clock. */
  #checkpointRetryMs = -Infinity;
  #isStopped = false;
  #running: Promise<void> = Promise.resolve();
  /** A restore has everything that was applied at this time. Null while another node copies. */
  #caughtUpMs: number | null = null;
  #nextIndex: LogIndex = 0;
  #checkpointCount = 0;

  constructor(options: BackupOptions) {
    const { clock = realClock, logger = silentLogger } = options;
    const { writerId = randomUuid(realRandomness), monotonicClock = () => performance.now() } =
      options;
    this.#options = { ...options, clock, logger, writerId, monotonicClock };
    this.#health = new BackupHealth(logger);
    this.#pace = new CopyPace(clock, this.#health);
    this.#sessions = new Sessions(this.#options, this.#health, {
      isCopying: () => !this.#isStopped && this.#isMine,
      onLostFile: () => void (this.#checkpointRetryMs = -Infinity),
    });
  }

  get status(): BackupStatus {
    const { source, wallClock } = this.#options;
    const sinceMs = this.#isMine ? this.#caughtUpMs : null;
    const isRestorable = this.#sessions.working?.isRestorable === true;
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
      copiedBytes: this.#sessions.copiedBytes,
      keysChecksum: this.#options.target.keys?.checksum ?? 0,
    };
  }

  /**
   * The first entry that the node should keep, because a gap in the log costs the copy of another
   * checkpoint. It is Infinity while the target fails or is far behind.
   */
  get firstNeededIndex(): LogIndex {
    return this.#isMine && this.#pace.isKeepingUp ? Math.max(1, this.#nextIndex) : Infinity;
  }

  start(): void {
    this.#running = this.#run();
  }

  /** Reports a write to the log of this node. */
  written(bytes: number): void {
    this.#pace.written(bytes);
  }

  /** Copies the rest of the log, so that the backup of a stopped cluster is complete. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#pace.wake();
    await this.#running;
    if (this.#isMine) {
      await this.#copyLog();
      await this.#copyMissingCheckpoint();
    } else if (this.#options.source.isLeader) {
      this.#options.logger.warn('backup_incomplete', { reason: 'the cluster has no id yet' });
    }
    this.#sessions.end();
  }

  /** Stops without copying the rest. A request that the target has received may still complete. */
  abandon(): void {
    this.#isStopped = true;
    this.#pace.wake();
    this.#sessions.end();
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
      session = await this.#sessions.copyLog('request');
      await source.save();
      const index = source.appliedIndex;
      await this.#copyCheckpoint(session, true);
      if ((await this.#sessions.copyLog('request')) !== session) {
        return this.#health.lastError ?? 'something else has changed it';
      }
      this.#succeeded(session);
      return {
        target: target.name,
        index,
        lostFiles: this.#health.lostFiles,
        ...(await neededKeys(target)),
      };
    } catch (error) {
      // The continuous copy has ended the session, and has reported the reason.
      if (session?.isEnded === true && !this.#isStopped)
        return this.#health.lastError ?? messageOf(error);
      this.#sessions.failed(error);
      const isGap = error instanceof RaftError && error.code === 'RAFT_COMPACTED';
      if (isGap || error instanceof LostFileError) return error.message;
      throw error;
    }
  }

  /** Whether this node makes the backup at present. */
  get #isMine(): boolean {
    const { isLeader, clusterId } = this.#options.source;
    return isLeader && clusterId !== '';
  }

  async #run(): Promise<void> {
    const { intervalMs } = this.#options;
    while (!this.#isStopped) {
      this.#pace.beginRound();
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
    const dueBytes = this.#pace.uncopiedBytes;
    this.#caughtUpMs ??= beganMs;
    try {
      const session = await this.#sessions.copyLog(this.#isStopped ? 'last' : 'routine');
      if (session.isRestorable) this.#caughtUpMs = beganMs;
      this.#pace.copied(dueBytes);
      const isDue =
        session.isCheckpointDue && this.#options.monotonicClock() >= this.#checkpointRetryMs;
      if (isDue && !this.#isCopyingCheckpoint && !this.#isStopped) {
        // Meanwhile the log continues, because the node keeps only the newest part of its own.
        void this.#copyDueCheckpoint(session);
      }
      if (!this.#isClearingBacklog && !this.#isStopped) void this.#clearBacklog(session);
      this.#succeeded(session);
    } catch (error) {
      this.#sessions.failed(error);
    }
  }

  async #copyDueCheckpoint(session: BackupSession): Promise<void> {
    const wasRestorable = session.isRestorable;
    try {
      await this.#copyCheckpoint(session, false);
      // The next copy of the log reports the success.
      if (!wasRestorable && session.isRestorable) this.#pace.wake();
    } catch (error) {
      if (!session.isEnded) this.#sessions.failed(error);
    }
  }

  async #clearBacklog(session: BackupSession): Promise<void> {
    this.#isClearingBacklog = true;
    await session.clearBacklog().catch((error: unknown) => {
      if (!session.isEnded) this.#sessions.failed(error);
    });
    this.#isClearingBacklog = false;
  }

  /** The log alone restores nothing, and after a failure it may have a gap. */
  async #copyMissingCheckpoint(): Promise<void> {
    const session = this.#sessions.working;
    if (session === null || session.isRestorable) return;
    if (this.#sessions.hasCheckpoints && this.#health.lastError === null) return;
    try {
      await this.#copyCheckpoint(session, false);
    } catch (error) {
      this.#sessions.failed(error);
    }
  }

  async #copyCheckpoint(session: BackupSession, isWanted: boolean): Promise<void> {
    this.#isCopyingCheckpoint = true;
    try {
      if (await session.copyCheckpoint(isWanted)) this.#checkpointCount++;
    } catch (error) {
      if (!session.isEnded) this.#checkpointRetryMs = this.#options.monotonicClock() + pauseMaxMs;
      throw error;
    } finally {
      this.#isCopyingCheckpoint = false;
    }
  }

  #leaveToOthers(): void {
    this.#sessions.forget();
    this.#health.forget();
    this.#caughtUpMs = null;
    this.#nextIndex = 0;
    this.#pace.copied(this.#pace.uncopiedBytes);
  }

  /** The log is copied. */
  #succeeded(session: BackupSession): void {
    if (session !== this.#sessions.working) return;
    this.#nextIndex = session.nextIndex;
    this.#health.failuresInARow = 0;
    if (session.isRestorable) this.#health.lastSuccessMs = this.#options.wallClock();
    if (!session.isCheckpointDue) this.#health.recovered();
  }

  #pause(ms: number): Promise<void> {
    return this.#isStopped ? Promise.resolve() : this.#pace.pause(ms);
  }
}
