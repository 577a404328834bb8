import type { BackupReader, StoredCheckpoint } from '@kiwi/backup';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { MetaRecord } from '@kiwi/checkpoint';
import { isManifestName, metaOfManifest } from '@kiwi/checkpoint-storage';
import { emptyState } from '@kiwi/state-machine';

/** Where the data of one Raft group come from. */
export type RestoreSource = Pick<
  BackupReader,
  | 'clusterId'
  | 'catalog'
  | 'progress'
  | 'plan'
  | 'entries'
  | 'entriesOf'
  | 'fetchCheckpoint'
  | 'checkpointFile'
> & {
  /** What the result may lack, for the user. */
  readonly remark?: string;
  close?(): Promise<void>;
};

/** What a checkpoint knows of the entries before it. A data directory may have none yet. */
export async function stateBefore(
  source: Pick<RestoreSource, 'checkpointFile'>,
  checkpoint: StoredCheckpoint,
): Promise<Pick<MetaRecord, 'origins' | 'receipts' | 'slots' | 'groups' | 'paged'>> {
  const manifest = await source.checkpointFile(checkpoint, isManifestName);
  if (manifest === null) return { ...emptyState, paged: [] };
  return decodeCheckpointMeta(metaOfManifest(manifest));
}
