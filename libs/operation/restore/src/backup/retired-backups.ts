import { BackupReader } from '@kiwi/backup';
import type { GroupBackups, StoredCheckpoint } from '@kiwi/backup';
import type { Clock } from '@kiwi/kernel';
import { stateBefore } from '../restore-source.ts';
import { generationAt } from '../slot-state.ts';

/**
 * Removes the backups of the groups that were retired before the oldest checkpoint of shard 0. No
 * restore reads them, because it takes its groups from shard 0.
 */
export async function removeRetiredBackups(backups: GroupBackups, clock: Clock): Promise<void> {
  const target = backups.targetOf({ index: 0, generation: 0 });
  const first = await BackupReader.open(target, { clock });
  const { groups } = await stateBefore(first, first.catalog.checkpoints[0] as StoredCheckpoint);
  if (groups === null) return;
  for (const group of await backups.list()) {
    const wasFounded = group.generation <= groups.generation;
    const isRetired = wasFounded && generationAt({ groups }, group.index) !== group.generation;
    if (isRetired) await backups.remove(group);
  }
}
