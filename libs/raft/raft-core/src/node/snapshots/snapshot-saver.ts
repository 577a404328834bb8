import type { Entry, LogIndex, MonotonicMs, SnapshotMeta } from '../../core/types.ts';
import { RaftError } from '../../errors.ts';
import { AppliedBytes } from './applied-bytes.ts';
import type { CompleteSnapshotOptions } from './snapshot-options.ts';
import type { StateGate } from '../state-gate.ts';

/** Delay before a failed snapshot is tried again. The log continues to grow in the meantime. */
const retryMs = 5_000;
const retryable = { isRetryable: true };
/** A snapshot may wait for this share of its period, and may then work slowly for as long. */
const slackShare = 1 / 4;

export interface SnapshotSaverOptions {
  readonly options: CompleteSnapshotOptions;
  /** The newest snapshot, or null. */
  readonly snapshot: SnapshotMeta | null;
  /** Number of bytes applied since then. */
  readonly bytesSinceSnapshot: number;
  /** The metadata for a snapshot of the state machine's current state (`RaftCore.snapshotMeta`). */
  readonly meta: () => SnapshotMeta | null;
  readonly gate: StateGate;
  /** Receives each write of the store as it begins. */
  readonly saving: (writing: Promise<void>) => void;
  /** The time spent in `apply` during this run. */
  readonly applyMs: () => number;
  /** Whether `apply` has begun and not ended. */
  readonly isApplying: () => boolean;
  /** Whether the state machine is in the middle of a long command. */
  readonly isPaused: () => boolean;
  readonly saved: (index: LogIndex, compactTo: LogIndex) => void;
  readonly failed: (error: Error) => void;
}

/** Creates the node's own snapshots when they are due or requested, one at a time. */
export class SnapshotSaver {
  readonly #options: SnapshotSaverOptions;
  readonly #bytes: AppliedBytes;
  #newest: SnapshotMeta | null;
  /** The value of `applyMs` when the newest snapshot began. */
  #coveredMs = 0;
  #current: Promise<LogIndex> | null = null;
  /** Whether a snapshot is being installed, or the run must become idle. */
  #held = false;
  /** Whether a snapshot became due during an asynchronous `apply`. */
  #isPostponed = false;
  #ended: RaftError | null = null;
  #now: MonotonicMs = 0;
  #doneAt: MonotonicMs | null = null;
  #retryAt: MonotonicMs = 0;
  #dueAt: MonotonicMs | null = null;
  /** Whether anybody waits for the snapshot in progress. */
  #isAwaited = false;

  constructor(options: SnapshotSaverOptions) {
    this.#options = options;
    this.#newest = options.snapshot;
    this.#bytes = new AppliedBytes(
      options.snapshot?.index ?? 0,
      options.options.trailingBytes,
      options.bytesSinceSnapshot,
    );
  }

  /** The newest snapshot, or null. */
  get newest(): SnapshotMeta | null {
    return this.#newest;
  }
  /** Bytes applied since the newest snapshot. */
  get bytesSinceSnapshot(): number {
    return this.#bytes.sinceSnapshot;
  }

  applied(entries: readonly Entry[]): void {
    this.#bytes.applied(entries);
    if (this.#isTime() || this.#isPostponed) this.#saveIfAllowed();
    this.#saveIfStoreAsks();
  }

  tick(now: MonotonicMs): void {
    this.#now = now;
    this.#doneAt ??= now;
    if (this.#isTime()) this.#saveIfAllowed();
    this.#saveIfStoreAsks();
  }

  /**
   * Creates a snapshot of everything applied at the time of this call. Resolves with its index.
   * Never reuses a snapshot that was started earlier.
   *
   * @param evenIfCurrent create one even if the newest snapshot contains everything applied
   * @throws errors of the store, the error given to `end`, and RaftError `RAFT_REJECTED` while a
   *   peer's snapshot is being installed, or the state machine is in the middle of a long command
   */
  async save(evenIfCurrent = false): Promise<LogIndex> {
    // A command may request a snapshot during `apply`, when the state machine is ahead of `meta`.
    // Entries of one call are applied together, so continue after all of them.
    if (this.#options.isApplying()) await Promise.resolve();
    while (this.#current !== null) await this.#hurry();
    if (this.#ended !== null) throw this.#ended;
    if (this.#options.isApplying()) return this.#options.gate.pass(() => this.save(evenIfCurrent));
    if (this.#held) {
      throw new RaftError(
        'RAFT_REJECTED',
        'the state is being replaced by a snapshot of a peer',
        retryable,
      );
    }
    if (this.#options.isPaused()) {
      throw new RaftError(
        'RAFT_REJECTED',
        'the state machine is in the middle of a long command',
        retryable,
      );
    }
    const meta = this.#options.meta();
    if (meta === null || meta.index < this.#newestIndex) return this.#newestIndex;
    const isCurrent = meta.index === this.#newestIndex;
    if (isCurrent && (!evenIfCurrent || this.#newest === null)) return meta.index;
    return this.#begin(meta, true);
  }

  /**
   * Starts no more snapshots from now on, not even for pending requests, because a failed state
   * machine may be in the middle of an entry.
   */
  end(error: RaftError): void {
    this.#ended = error;
  }

  /** Starts no more snapshots. Resolves when none is in progress. */
  async hold(): Promise<void> {
    this.#held = true;
    while (this.#current !== null) await this.#hurry();
  }

  /** The state machine is unchanged. */
  release(): void {
    this.#held = false;
  }

  /** The state machine has received the state of a peer's snapshot, which is durable. */
  installed(snapshot: SnapshotMeta): void {
    this.#newest = snapshot;
    this.#bytes.installed(snapshot.index);
    this.#coveredMs = this.#options.applyMs();
    this.#doneAt = this.#now;
    this.#held = false;
  }

  get #newestIndex(): LogIndex {
    return this.#newest?.index ?? 0;
  }

  /** Whether size, age or apply time make a snapshot due, and it need not wait any longer. */
  #isTime(): boolean {
    const { logBytes, intervalMs, replayMs, mayBegin } = this.#options.options;
    const { sinceSnapshot } = this.#bytes;
    const passedMs = sinceSnapshot > 0 ? this.#now - (this.#doneAt ?? this.#now) : 0;
    const periods = Math.max(
      sinceSnapshot / logBytes(),
      passedMs / (intervalMs ?? Infinity),
      (this.#options.applyMs() - this.#coveredMs) / replayMs(sinceSnapshot),
    );
    this.#dueAt = periods >= 1 ? (this.#dueAt ?? this.#now) : null;
    return this.#dueAt !== null && (periods >= 1 + slackShare || mayBegin(this.#now - this.#dueAt));
  }

  #hurry(): Promise<unknown> | undefined {
    this.#isAwaited = true;
    return this.#current?.catch(() => undefined);
  }

  #saveIfStoreAsks(): void {
    if (this.#options.options.isDue()) this.#saveIfAllowed(this.#newest !== null);
  }

  #saveIfAllowed(evenIfCurrent = false): void {
    if (this.#current !== null || this.#held || this.#ended !== null) return;
    if (this.#now < this.#retryAt || this.#options.isPaused()) return;
    this.#isPostponed = this.#options.isApplying();
    if (this.#isPostponed) return;
    const meta = this.#options.meta();
    if (meta === null || meta.index < this.#newestIndex) return;
    if (meta.index === this.#newestIndex && !evenIfCurrent) return;
    this.#begin(meta, false).catch(() => undefined);
  }

  #begin(meta: SnapshotMeta, isAwaited: boolean): Promise<LogIndex> {
    const { options, applyMs, failed } = this.#options;
    const totalBytes = this.#bytes.total;
    const slackBytes = options.logBytes() * slackShare;
    const totalMs = applyMs();
    const slackMs = options.replayMs(this.#bytes.sinceSnapshot) * slackShare;
    this.#isAwaited = isAwaited;
    const usedSlack = (): number =>
      Math.max((this.#bytes.total - totalBytes) / slackBytes, (applyMs() - totalMs) / slackMs);
    const urgency = (): number => (this.#isAwaited ? 1 : Math.min(1, usedSlack()));
    let writing: Promise<void>;
    try {
      writing = options.store.save(meta, urgency);
    } catch (error) {
      writing = Promise.reject(error);
    }
    this.#current = writing.then(
      () => {
        this.#current = null;
        this.#newest = meta;
        this.#coveredMs = totalMs;
        this.#doneAt = this.#now;
        this.#compact(meta.index, totalBytes);
        return meta.index;
      },
      (cause: unknown) => {
        this.#current = null;
        this.#retryAt = this.#now + retryMs;
        const error = cause instanceof Error ? cause : new Error(String(cause));
        // A stop aborts the snapshot that is being written, which is not a failure.
        if (this.#ended?.code !== 'RAFT_STOPPED') failed(error);
        // A crash may have prevented the compaction after the newest snapshot. On a full disk, no
        // further snapshot fits until that log is gone.
        if (this.#ended === null && this.#newest !== null) this.#compact(this.#newest.index, 0);
        throw error;
      },
    );
    this.#options.saving(writing);
    return this.#current;
  }

  /** Removes the log that a durable snapshot covers, except what trails it or is still needed. */
  #compact(index: LogIndex, totalBytes: number): void {
    const { options, saved } = this.#options;
    saved(index, Math.min(this.#bytes.saved(index, totalBytes), options.firstNeededIndex() - 1));
  }
}
