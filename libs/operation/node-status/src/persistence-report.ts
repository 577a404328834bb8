import type { Backup, BackupStatus } from '@kiwi/backup';
import type { CheckpointStore } from '@kiwi/checkpoint';
import type { CheckpointStorage } from '@kiwi/checkpoint-storage';
import { pause } from '@kiwi/kernel';
import type { Clock, Logger } from '@kiwi/kernel';
import type { Keyspace } from '@kiwi/keyspace';
import type { PersistenceSample } from '@kiwi/observability';
import type { RaftNode } from '@kiwi/raft-core';
import type { LoadingProgress, PersistenceView } from '@kiwi/redis-server';

/** Interval for measuring the size of the log. */
const measureMs = 5_000;
/** Interval for checking the progress of the replay. */
const replayMs = 10;
/** Interval for logging the progress. */
const progressMs = 1_000;

export interface PersistenceReportOptions {
  readonly raft: RaftNode;
  readonly keyspace: Keyspace;
  readonly store: CheckpointStore;
  readonly files: CheckpointStorage;
  /** Measures the size of the log on the disk. */
  readonly measureLog: () => Promise<number>;
  readonly clock: Clock;
  /** Null without a backup. */
  readonly backup: Backup | null;
  readonly logger: Logger;
}

/** The state of checkpoints and log, for INFO, SAVE, metrics and the readiness check. */
export class PersistenceReport implements PersistenceView {
  readonly #options: PersistenceReportOptions;
  readonly #startedAtMs: number;
  #isLoading = true;
  #checkpointLoaded = false;
  #loadedKeys = 0;
  #logBytes = 0;
  #snapshotsSent = 0;
  readonly #stopped = new AbortController();

  constructor(options: PersistenceReportOptions) {
    this.#options = options;
    this.#startedAtMs = options.clock.wallClock();
    options.raft.on('snapshot', ({ action }) => {
      if (action === 'sent') this.#snapshotsSent++;
    });
    void this.#measure();
  }

  /**
   * Call it when the checkpoint is loaded and Raft has started. Resolves when the committed part of
   * the log is replayed, or after `stop`.
   */
  async started(): Promise<void> {
    const { keyspace, raft, clock, logger } = this.#options;
    this.#checkpointLoaded = true;
    for (const { size } of keyspace.databases) this.#loadedKeys += size;
    const { commitIndex, appliedIndex } = raft.status;
    const startedMs = clock.wallClock();
    let toldMs = startedMs;
    while (raft.status.appliedIndex < commitIndex && raft.status.failed === null) {
      await pause(clock, replayMs, this.#stopped.signal);
      if (this.#stopped.signal.aborted) return;
      if (clock.wallClock() - toldMs < progressMs) continue;
      toldMs = clock.wallClock();
      logger.info('log_replaying', { at: raft.status.appliedIndex, to: commitIndex });
    }
    this.#isLoading = false;
    const durationMs = clock.wallClock() - startedMs;
    if (appliedIndex < commitIndex) {
      logger.info('log_replayed', { from: appliedIndex + 1, to: commitIndex, durationMs });
    }
  }

  stop(): void {
    this.#stopped.abort();
  }

  get loading(): LoadingProgress | null {
    const { loading } = this.#options.store.status;
    // Loading may also happen later, when there is no room for a peer's state in addition to the
    // current one.
    if (loading !== null || !this.#isLoading) return loading;
    const totalBytes = this.checkpointBytes;
    // The log is replayed after the checkpoint, and does not count here.
    const loadedBytes = this.#checkpointLoaded ? totalBytes : 0;
    return { startedAtMs: this.#startedAtMs, totalBytes, loadedBytes };
  }

  get savingSinceMs(): number | null {
    return this.#options.store.status.savingSinceMs;
  }
  get lastSaveMs(): number {
    return this.#options.store.status.lastSaveMs;
  }
  get lastSaveDurationMs(): number | null {
    return this.#options.store.status.lastSaveDurationMs;
  }
  get lastSaveFailed(): string | null {
    return this.#options.store.status.lastSaveFailed;
  }
  get failuresInRow(): number {
    return this.#options.store.status.failuresInRow;
  }
  get saves(): number {
    return this.#options.store.status.saves;
  }
  get changesSinceSave(): number {
    return this.#options.keyspace.changesSinceCut;
  }
  get loadedKeys(): number {
    return this.#loadedKeys;
  }
  get checkpointBytes(): number {
    return this.#options.files.current?.bytes ?? 0;
  }
  get logBytes(): number {
    return this.#logBytes;
  }
  get snapshotIndex(): number {
    return this.#options.raft.status.snapshotIndex;
  }
  get firstIndex(): number {
    return this.#options.raft.status.firstIndex;
  }

  get backup(): BackupStatus | null {
    return this.#options.backup?.status ?? null;
  }

  async save(): Promise<void> {
    await this.#options.raft.snapshot();
  }

  /** Lets the checkpoint in progress go on at full speed. */
  hurry(): void {
    this.#options.store.hurry();
  }

  sample(): PersistenceSample {
    const { status } = this.#options.store;
    return {
      loading: this.#isLoading,
      checkpointInProgress: status.savingSinceMs !== null,
      checkpoints: status.saves,
      checkpointFailures: status.failures,
      checkpointFailuresInRow: status.failuresInRow,
      lastCheckpointMs: status.saves === 0 ? null : status.lastSaveMs,
      lastCheckpointDurationMs: status.lastSaveDurationMs,
      checkpointBytes: this.checkpointBytes,
      checkpointIndex: this.snapshotIndex,
      logBytes: this.#logBytes,
      logFirstIndex: this.firstIndex,
      snapshotsSent: this.#snapshotsSent,
      snapshotsInstalled: status.installs,
    };
  }

  async #measure(): Promise<void> {
    const { signal } = this.#stopped;
    while (!signal.aborted) {
      this.#logBytes = await this.#options.measureLog();
      await pause(this.#options.clock, measureMs, signal);
    }
  }
}
