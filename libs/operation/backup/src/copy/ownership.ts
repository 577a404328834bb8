import type { StorageError } from '@kiwi/kernel';
import type { LogIndex, Term } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { foreignError, nullIfUnreadable, targetError } from '../errors.ts';
import { continues, lastPointOf } from '../format/history.ts';
import type { HistoryPoint } from '../format/history.ts';
import { checkpointPath, logPath, progressPath } from '../format/names.ts';
import type { StoredCheckpoint, StoredLogPiece } from '../format/names.ts';
import { readProgress } from '../format/progress.ts';
import type { StoredProgress } from '../format/progress.ts';
import type { BackupSource } from './backup-source.ts';

/** A process that has died may have had two requests on their way, but not this many. */
const renewalsOfTheLiving = 3;

export interface OwnershipOptions {
  readonly source: BackupSource;
  readonly target: BackupTarget;
  /** The id of this process as a `Writer`. */
  readonly writerId: string;
  readonly wallClock: () => number;
  readonly monotonicClock: () => number;
}

/**
 * Decides whether the target belongs to this leader's history, or to a copy of the cluster, such as
 * a snapshot that was started for staging.
 *
 * - Once either has committed a write that the other lacks, their lineages tell them apart.
 * - Until then, a copy looks like a restart. So a process that has never met the last writer waits
 *   for the end of its lease, and gives up if the writer renews it.
 */
export class Ownership {
  readonly #options: OwnershipOptions;
  /** The evidence for it may be overwritten, so it lasts until the target is emptied. */
  #refusal: StorageError | null = null;
  /** The lease for whose end this process waits. */
  #lease: { readonly timeMs: number; readonly seenMs: number; renewals: number } | null = null;

  constructor(options: OwnershipOptions) {
    this.#options = options;
  }

  /**
   * Reads the progress, and judges it. Resolves with `leased` while this process must wait.
   *
   * @throws StorageError `KIWI_BACKUP_FOREIGN`
   */
  async check(): Promise<StoredProgress | null | 'leased'> {
    const { source, target, writerId } = this.#options;
    // The claim says more clearly whose backup this is, and a damaged file is replaced.
    const progress = await readProgress(target, source.clusterId).catch(nullIfUnreadable);
    if (progress === null) this.#refusal = null;
    if (this.#refusal !== null) throw this.#refusal;
    const writer = progress?.writer;
    if (progress === null || writer?.id === writerId) return progress;
    const last = lastPointOf(progress.lineage ?? []);
    // Without a lineage, the evidence ends when this log grows.
    await this.#require(progressPath, () => this.#continues(last, progress.index), last === null);
    if (writer === undefined) return progress;
    // A term has one leader.
    await this.#require(progressPath, () => writer.term < (source.term ?? Infinity), true);
    const hasMet = (source.firstTerm ?? 0) <= writer.term;
    return !hasMet && this.#isLeased(progress.timeMs, writer.leaseMs) ? 'leased' : progress;
  }

  /** @throws StorageError `KIWI_BACKUP_FOREIGN` unless its name fits this log */
  checkCheckpoint(checkpoint: StoredCheckpoint): Promise<void> {
    const { index, term } = checkpoint;
    return this.#require(checkpointPath(checkpoint), () => this.#mayHave(index, term), true);
  }

  /**
   * @param last its last command, if the piece was read
   * @throws StorageError `KIWI_BACKUP_FOREIGN` unless it fits this log
   */
  checkPiece(piece: StoredLogPiece, last: HistoryPoint | null = null): Promise<void> {
    const { lastIndex, term } = piece;
    const fits = () => this.#mayHave(lastIndex, term) && this.#continues(last, lastIndex);
    return this.#require(logPath(piece), fits, true);
  }

  #continues(last: HistoryPoint | null, endIndex: LogIndex): boolean {
    const { lineage = [], lastIndex } = this.#options.source;
    return endIndex <= lastIndex && (!last || continues(lineage, last, endIndex));
  }

  /** A leader has every committed entry. */
  #mayHave(index: LogIndex, term: Term): boolean {
    const { source } = this.#options;
    if (index > source.lastIndex) return false;
    const known =
      source.termAt(index) ??
      source.lineage?.find((one) => one.firstIndex <= index && index <= one.lastIndex)?.term;
    return known === undefined || known === term;
  }

  #isLeased(timeMs: number, leaseMs: number): boolean {
    const { wallClock, monotonicClock, target } = this.#options;
    const known = this.#lease;
    const lease =
      known?.timeMs === timeMs
        ? known
        : { timeMs, seenMs: monotonicClock(), renewals: known === null ? 0 : known.renewals + 1 };
    if (lease.renewals >= renewalsOfTheLiving) {
      const what = 'is in use by another copy of this cluster, which is running';
      throw (this.#refusal = foreignError(target.name, what));
    }
    // The writer's clock may have been ahead.
    const ageMs = Math.max(wallClock() - timeMs, monotonicClock() - lease.seenMs);
    this.#lease = ageMs < leaseMs ? lease : null;
    return this.#lease !== null;
  }

  async #require(path: string, fits: () => boolean, isFinal = false): Promise<void> {
    if (fits()) return;
    const { source, target } = this.#options;
    // A new leader may not have applied everything, and a former one may not know its successor.
    const isConfirmed = (await source.confirmProgress()) !== null && source.isLeader;
    if (fits()) return;
    if (!isConfirmed) throw targetError(target.name, 'waits until a quorum confirms this leader');
    const refusal = foreignError(
      target.name,
      `holds another history of this cluster: ${path} does not fit the log here. Either this ` +
        'cluster was started from a copy of its data, or such a copy has written to the target',
    );
    if (isFinal) this.#refusal = refusal;
    throw refusal;
  }
}
