/**
 * Some stores end a listing early without saying so. Each checkpoint therefore names the ones
 * before it, and `progress.json` names the newest. A file that is read by its name proves a listing
 * wrong.
 */
import { derivedTarget } from '../backup-target.ts';
import type { BackupTarget } from '../backup-target.ts';
import { nullIfUnreadable } from '../errors.ts';
import { readCheckpointRecord } from './checkpoint-record.ts';
import { checkpointName } from './names.ts';
import type { StoredCheckpoint } from './names.ts';
import type { RemovedNames } from './progress.ts';

/**
 * Yields the checkpoints that exist although they are not listed, from newer to older ones.
 * @param starts those from which the search goes back
 */
export async function* unlistedCheckpoints(
  target: BackupTarget,
  clusterId: string,
  listed: readonly StoredCheckpoint[],
  starts: readonly StoredCheckpoint[],
): AsyncGenerator<StoredCheckpoint, void, undefined> {
  const listedNames = new Set(listed.map(checkpointName));
  const wanted = new Map(starts.map((one) => [checkpointName(one), one]));
  for (const [name, checkpoint] of wanted) {
    const record = await readCheckpointRecord(target, clusterId, checkpoint).catch(
      nullIfUnreadable,
    );
    if (record === null) continue;
    if (!listedNames.has(name)) yield checkpoint;
    for (const earlier of record.earlier ?? []) {
      if (!listedNames.has(checkpointName(earlier))) wanted.set(checkpointName(earlier), earlier);
    }
  }
}

/**
 * Lets the listings of a store begin after the files that the retention has removed. With
 * versioning, each of them leaves a delete marker, and a listing has to pass all of those.
 *
 * @param removed it may change later
 */
export function withoutRemoved(
  target: BackupTarget,
  removed: Readonly<RemovedNames> = {},
): BackupTarget {
  const derived = derivedTarget(target);
  const { page } = derived;
  if (target.mayKeepVersions !== true || page === undefined) return target;
  return {
    ...derived,
    page(folder, range) {
      const removedName = removed[folder] ?? '';
      const isBefore = (range.after ?? '') < removedName;
      return page(folder, isBefore ? { ...range, after: removedName } : range);
    },
  };
}
