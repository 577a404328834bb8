import { damagedError, foreignError } from '../errors.ts';
import { checkFormat, encodeObject, parseObject, readClaim } from '../format/claim.ts';
import { claimPath, shardCountPath } from '../format/names.ts';
import { derivedTarget } from '../backup-target.ts';
import type { BackupTarget } from '../backup-target.ts';

/** The number of shards with which the cluster of a backup was founded. Null without a backup. */
export async function readShardCount(target: BackupTarget): Promise<number | null> {
  if ((await readClaim(target)) !== null) return 1;
  const bytes = await target.read(shardCountPath);
  if (bytes === null) return null;
  const { format, shards } = parseObject(shardCountPath, bytes);
  checkFormat(shardCountPath, format);
  if (typeof shards === 'number' && Number.isInteger(shards) && shards > 1) return shards;
  throw damagedError(shardCountPath, 'does not say how many shards there are');
}

/**
 * The place for one of the `count` shards with which a cluster was founded. With several, each has
 * a complete backup in a folder of its own. Clusters that were founded with different numbers of
 * shards cannot share a place.
 */
export function shardTarget(target: BackupTarget, index: number, count: number): BackupTarget {
  return folderTarget(target, count === 1 ? '' : `shard-${index}`, () =>
    claimShardCount(target, count),
  );
}

/** @param onClaim runs before each claim of the folder, and may refuse it */
export function folderTarget(
  target: BackupTarget,
  name: string,
  onClaim: () => Promise<void>,
): BackupTarget {
  const folder = name === '' ? '' : `${name}/`;
  return {
    ...derivedTarget(target, folder),
    name: name === '' ? target.name : `${target.name}/${name}`,
    async write(path, bytes, mode) {
      if (path === claimPath) await onClaim();
      await target.write(folder + path, bytes, mode);
    },
  };
}

async function claimShardCount(target: BackupTarget, shards: number): Promise<void> {
  const isClaimed = await checkShardCount(target, shards);
  if (shards === 1) return;
  // It is renewed with each claim, for the same reason.
  await target.write(
    shardCountPath,
    encodeObject({ shards }),
    isClaimed ? 'replace' : 'unless-present',
  );
  if (!isClaimed) await checkShardCount(target, shards);
}

/** Resolves with whether the place has a backup. */
async function checkShardCount(target: BackupTarget, shards: number): Promise<boolean> {
  const stored = await readShardCount(target);
  if (stored === null || stored === shards) return stored !== null;
  throw foreignError(target.name, `holds the backup of a cluster with cluster.shards = ${stored}`);
}
