import type { BackupTarget, Listing } from '../target/backup-target.ts';
import { checkpointFolder, logFolder, parseCheckpointName, parseLogName } from './names.ts';
import type { StoredCheckpoint, StoredLogPiece } from './names.ts';

/** What a backup holds, in ascending order. */
export interface Catalog {
  readonly checkpoints: readonly StoredCheckpoint[];
  readonly log: readonly StoredLogPiece[];
}

export async function readCatalog(target: BackupTarget, listing?: Listing): Promise<Catalog> {
  const checkpoints = (await target.list(checkpointFolder, listing)).map(parseCheckpointName);
  const log = (await target.list(logFolder, listing)).map(parseLogName);
  return {
    checkpoints: checkpoints.filter((found) => found !== null),
    log: log.filter((found) => found !== null),
  };
}
