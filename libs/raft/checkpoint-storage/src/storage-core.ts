import type { Logger } from '@kiwi/kernel';
import type { DiskFiles } from './files/disk-files.ts';
import type { CheckpointLimits } from './limits.ts';

/** Shared by all parts of an open storage. */
export interface StorageCore {
  readonly files: DiskFiles;
  readonly limits: CheckpointLimits;
  /** The release of Kiwi, recorded in every file. */
  readonly release: string;
  readonly logger: Logger;
  /** The views that are not released yet. Closing the storage releases them. */
  readonly openPages: Set<{ release(): Promise<void> }>;
  /** Learns of each error that a read of pages ends with. */
  readFailed(error: unknown): void;
  /** Lets all other ready work run first. */
  nextTurn(): Promise<void>;
  /** Returns a number higher than all earlier ones. */
  takeSegmentNumber(): number;
}
