import { PagedReader } from '@kiwi/backup';
import type { GroupBackups, StoredCheckpoint } from '@kiwi/backup';
import { StorageError } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import type { Groups } from '@kiwi/sharding';
import { stateBefore } from '../restore-source.ts';
import { generationAt } from '../slot-state.ts';

/**
 * Removes the backups of the groups that were retired before the oldest checkpoint of shard 0. No
 * restore reads them, because it takes its groups from shard 0. It removes a limited part, and
 * resolves with whether more is left.
 */
export async function removeRetiredBackups(backups: GroupBackups, clock: Clock): Promise<boolean> {
  // A lost checkpoint must not stop the backup. The retention removes it in the end.
  const groups = await oldestGroups(backups, clock).catch((error: unknown) => {
    if (error instanceof StorageError) return null;
    throw error;
  });
  if (groups === null) return false;
  for (const group of await backups.list()) {
    const wasFounded = group.generation <= groups.generation;
    const isRetired = wasFounded && generationAt({ groups }, group.index) !== group.generation;
    if (isRetired && (await backups.removeSome(group))) return true;
  }
  return false;
}

async function oldestGroups(backups: GroupBackups, clock: Clock): Promise<Groups | null> {
  const target = backups.targetOf({ index: 0, generation: 0 });
  const first = await PagedReader.open(target, { clock }, false, 1);
  // The listing lacks older checkpoints, which may need further groups.
  if (first.unlisted.length > 0) return null;
  return (await stateBefore(first, first.checkpoints[0] as StoredCheckpoint)).groups;
}
