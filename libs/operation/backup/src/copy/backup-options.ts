import type { Clock, Logger } from '@kiwi/kernel';
import type { BackupTarget } from '../backup-target.ts';
import type { BackupSource } from './backup-source.ts';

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

/** The options with their defaults. */
export type CompleteOptions = BackupOptions &
  Required<Pick<BackupOptions, 'monotonicClock' | 'writerId' | 'clock' | 'logger'>>;
