import { chainFrom, piecesBetween } from '@kiwi/backup';
import type { PagedReader, RestorePlan, StoredCheckpoint } from '@kiwi/backup';
import { decodeCheckpointMeta } from '@kiwi/checkpoint';
import type { MetaRecord } from '@kiwi/checkpoint';
import { isManifestName, metaOfManifest } from '@kiwi/checkpoint-storage';
import type { LogIndex, StoredMembership } from '@kiwi/raft-core';
import { emptyState } from '@kiwi/state-machine';

/** What the data directory of a member says about itself. */
interface StoredNode {
  readonly directory: string;
  /** Its last entry. */
  readonly last: { readonly term: number; readonly index: LogIndex };
  /** Its newest membership, if its log has one. */
  readonly membership: StoredMembership | undefined;
  /** Whether it has found its data to differ from those of a quorum. */
  readonly isDiverged: boolean;
}

/** Where the data of one Raft group come from. */
export type RestoreSource = Pick<
  PagedReader,
  | 'clusterId'
  | 'checkpoints'
  | 'log'
  | 'progress'
  | 'entries'
  | 'entriesOf'
  | 'fetchCheckpoint'
  | 'checkpointFile'
> & {
  /** What the result may lack, for the user. */
  readonly remark?: string;
  /** Only a data directory has it. */
  readonly node?: StoredNode;
  /** Only a backup has it. */
  readonly findDefects?: PagedReader['findDefects'];
  close?(): Promise<void>;
};

/** A replay reads ahead, and a dry run shows the deletions that follow its moment. */
const aheadMs = 3_600_000;

/**
 * The newest checkpoint that `isEarlyEnough`, and the log that follows it without a gap, up to at
 * least an hour after an entry. Null if there is no such checkpoint.
 */
export async function planTo(
  { checkpoints, log }: Pick<RestoreSource, 'checkpoints' | 'log'>,
  isEarlyEnough: (checkpoint: StoredCheckpoint) => boolean,
  index: LogIndex,
): Promise<RestorePlan | null> {
  const checkpoint = checkpoints.findLast(isEarlyEnough);
  if (checkpoint === undefined) return null;
  const [next, ...later] = checkpoints.filter((one) => one.index >= index);
  const last = next && later.find(({ timeMs }) => timeMs >= next.timeMs + aheadMs);
  const pieces = await piecesBetween(log, checkpoint.index + 1, last?.index ?? Infinity);
  return { checkpoint, log: chainFrom(pieces, checkpoint.index + 1) };
}

/** What a checkpoint knows of the entries before it. A data directory may have none yet. */
export async function stateBefore(
  source: Pick<RestoreSource, 'checkpointFile'>,
  checkpoint: StoredCheckpoint,
): Promise<
  Pick<MetaRecord, 'origins' | 'receipts' | 'slots' | 'groups' | 'paged'> &
    Partial<Pick<MetaRecord, 'snapshot'>>
> {
  const manifest = await source.checkpointFile(checkpoint, isManifestName);
  if (manifest === null) return { ...emptyState, paged: [] };
  return decodeCheckpointMeta(metaOfManifest(manifest));
}
