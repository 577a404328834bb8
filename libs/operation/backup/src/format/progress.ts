import type { LogIndex, Term } from '@kiwi/raft-core';
import * as v from 'valibot';
import type { BackupTarget } from '../backup-target.ts';
import { damagedError } from '../errors.ts';
import { encodeObject, parseOwn } from './claim.ts';
import { commandTerm, recordedDigest } from './history.ts';
import type { CommandTerm, RecordedDigest } from './history.ts';
import { progressPath } from './names.ts';
import type { StoredCheckpoint, StoredLogPiece } from './names.ts';

/**
 * Says that every write acknowledged before a time is in the log up to an index. Without it, a
 * cluster that nobody wrote to would look like one whose backup had stopped.
 */
export interface Progress {
  readonly index: LogIndex;
  /** The leader's clock, in Unix ms. */
  readonly timeMs: number;
}

/** The leader that writes to the target. */
interface Writer {
  /** Each process has its own. */
  readonly id: string;
  readonly term: Term;
  /** It writes again within this time, unless it has died. It is 0 after an orderly stop. */
  readonly leaseMs: number;
}

/** By folder, the name up to which the retention has removed all files. */
export type RemovedNames = Record<string, string>;

/**
 * The content of `progress.json`. It is found by its name, so it tells what a listing must have.
 * Kiwi 1.3 writes and reads only the `Progress`.
 */
export interface StoredProgress extends Progress {
  readonly writer?: Writer | undefined;
  /** The last terms of the copied log, which reaches at least up to `index`. */
  readonly lineage?: readonly CommandTerm[] | undefined;
  /** The newest files. */
  readonly checkpoint?: StoredCheckpoint | undefined;
  readonly piece?: StoredLogPiece | undefined;
  readonly removed?: Readonly<RemovedNames> | undefined;
  readonly digest?: RecordedDigest | undefined;
}

const number = v.number();
const storedProgress = v.object({
  index: number,
  timeMs: number,
  writer: v.optional(v.object({ id: v.string(), term: number, leaseMs: number })),
  lineage: v.optional(v.array(commandTerm)),
  checkpoint: v.optional(v.object({ index: number, term: number, timeMs: number })),
  piece: v.optional(
    v.object({ firstIndex: number, lastIndex: number, term: number, timeMs: number }),
  ),
  removed: v.optional(v.record(v.string(), v.string())),
  digest: v.optional(recordedDigest),
});

export function writeProgress(
  target: BackupTarget,
  clusterId: string,
  progress: StoredProgress,
): Promise<void> {
  return target.write(progressPath, encodeObject({ clusterId, ...progress }));
}

/** Null when the backup does not say. @throws StorageError `KIWI_BACKUP_DAMAGED` */
export async function readProgress(
  target: BackupTarget,
  clusterId: string,
): Promise<StoredProgress | null> {
  const bytes = await target.read(progressPath);
  if (bytes === null) return null;
  const parsed = v.safeParse(storedProgress, parseOwn(progressPath, bytes, clusterId));
  if (parsed.success) return parsed.output;
  throw damagedError(progressPath, 'does not say how far the backup reaches');
}
