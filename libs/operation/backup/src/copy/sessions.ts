import { pause } from '@kiwi/kernel';
import type { BackupTarget } from '../backup-target.ts';
import { LostFileError, targetError } from '../errors.ts';
import type { RemovedNames, StoredProgress } from '../format/progress.ts';
import { withoutRemoved } from '../format/unlisted.ts';
import type { BackupHealth } from './backup-health.ts';
import type { CompleteOptions } from './backup-options.ts';
import { BackupSession } from './backup-session.ts';
import type { SessionComponents } from './backup-session.ts';
import { CheckpointCopier } from './checkpoint-copier.ts';
import { Continuity } from './continuity.ts';
import { Inventory } from './inventory.ts';
import { Ownership } from './ownership.ts';
import { PieceCollector } from './piece-collector.ts';
import { RestoreCheck } from './restore-check.ts';
import { Retention } from './retention.ts';

/** How often a node looks whether it leads by now, or whether a lease has ended. */
export const standbyMs = 1_000;
const dayMs = 86_400_000;

interface SessionOwner {
  /** Whether this node still makes the backup. */
  readonly isCopying: () => boolean;
  readonly onLostFile: () => void;
}

/** Begins and ends the sessions of a backup, and keeps what outlasts one. */
export class Sessions {
  readonly #options: CompleteOptions;
  readonly #health: BackupHealth;
  readonly #owner: SessionOwner;
  readonly #checkpoints: CheckpointCopier;
  readonly #retention: Retention;
  readonly #ownership: Ownership;
  readonly #restoreCheck: RestoreCheck;
  readonly #removed: RemovedNames = {};
  /** Its listings begin after the removed files. */
  readonly #target: BackupTarget;
  #continuity: Continuity;
  #inventory: Inventory;
  #collector: PieceCollector;
  #session: Promise<BackupSession> | null = null;
  #working: BackupSession | null = null;
  /** One copy of the log runs at a time, so that each knows what the target must have. */
  #copyingLog: Promise<unknown> = Promise.resolve();
  #copiedBytes = 0;

  constructor(options: CompleteOptions, health: BackupHealth, owner: SessionOwner) {
    this.#options = options;
    this.#health = health;
    this.#owner = owner;
    const { source, keepDays, writerId, clock, wallClock, monotonicClock } = options;
    const target = withoutRemoved(options.target, this.#removed);
    this.#target = target;
    this.#checkpoints = new CheckpointCopier(target, clock, this.#copied);
    this.#continuity = new Continuity(target);
    this.#inventory = new Inventory(target);
    this.#collector = new PieceCollector(target);
    const keepMs = keepDays === 0 ? Infinity : keepDays * dayMs;
    this.#retention = new Retention(target, keepMs, monotonicClock);
    this.#ownership = new Ownership({ source, target, writerId, wallClock, monotonicClock });
    this.#restoreCheck = new RestoreCheck(source, options.target, this.#ownership);
  }

  /** The session that has copied the log last, until it ends. */
  get working(): BackupSession | null {
    return this.#working;
  }

  get hasCheckpoints(): boolean {
    return this.#inventory.hasCheckpoints;
  }

  get copiedBytes(): number {
    return this.#copiedBytes;
  }

  /** Waits for its turn, and resolves with the session that has made the copy. */
  copyLog(occasion: Parameters<BackupSession['copyLog']>[0]): Promise<BackupSession> {
    const copied = this.#copyingLog.then(async () => {
      const session = await this.#claimedSession();
      await session.copyLog(occasion);
      if (!session.isEnded) this.#working = session;
      return session;
    });
    this.#copyingLog = copied.catch(() => undefined);
    return copied;
  }

  /** The next session looks again at what is there. */
  end(): void {
    this.#session?.then(
      (session) => session.end(),
      () => undefined,
    );
    this.#session = this.#working = null;
  }

  failed(error: unknown): void {
    this.#health.failed(error);
    this.end();
    if (!(error instanceof LostFileError)) return;
    this.#owner.onLostFile();
    // What no checkpoint of one place uses, those of another may need.
    this.#collector = new PieceCollector(this.#target);
  }

  /** The next leader removes old files without telling this node. */
  forget(): void {
    this.end();
    this.#inventory = new Inventory(this.#target);
    this.#collector = new PieceCollector(this.#target);
    this.#continuity = new Continuity(this.#target);
  }

  /** A new session begins when the target was emptied or replaced. */
  async #claimedSession(): Promise<BackupSession> {
    const { keys } = this.#options.target;
    const key = keys?.current.id;
    if (keys !== undefined) await keys.refresh();
    if (keys?.current.id !== key) this.end();
    const progress = await this.#ownProgress();
    await this.#checkContinuity(progress);
    const session = await this.#begunSession(progress);
    if (await session.isClaimed()) return session;
    this.#options.logger.warn('backup_claim_lost');
    if (!session.isEnded) this.end();
    return this.#begunSession(progress);
  }

  /** The copy goes on at once in whatever the target is now. */
  async #checkContinuity(progress: StoredProgress | null): Promise<void> {
    try {
      if (await this.#continuity.isUnchanged(progress)) return;
      this.end();
      this.#collector = new PieceCollector(this.#target);
    } catch (error) {
      if (!(error instanceof LostFileError)) throw error;
      this.failed(error);
    }
  }

  /** Waits until the target is free. @throws StorageError `KIWI_BACKUP_FOREIGN` */
  async #ownProgress(): Promise<StoredProgress | null> {
    for (;;) {
      const progress = await this.#ownership.check();
      if (progress !== 'leased') return progress;
      if (!this.#owner.isCopying())
        throw targetError(this.#target.name, 'is still leased to the process that wrote it last');
      await pause(this.#options.clock, Math.min(this.#options.intervalMs, standbyMs));
    }
  }

  #begunSession(progress: StoredProgress | null): Promise<BackupSession> {
    const { source, release, intervalMs, wallClock, afterRetention, writerId, logger } =
      this.#options;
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
      writerId,
      copied: this.#copied,
      checked: (lost) => this.#health.checked(lost),
      logger,
    };
    return (this.#session ??= BackupSession.begin(components, progress));
  }

  readonly #copied = (bytes: number): void => void (this.#copiedBytes += bytes);
}
