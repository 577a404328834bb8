import type { StoreAccess } from '@kiwi/backup';
import { locateShards } from './locate-shards.ts';
import type { LocatedShard } from './locate-shards.ts';
import type { RestorePoint } from './restore-point.ts';
import { openSources } from './restore-source.ts';
import { realRestoreWorld } from './restore-world.ts';
import type { RestoreWorld } from './restore-world.ts';

/** A moment in a backup. */
export interface BackupMoment {
  /** A directory, `s3://bucket/prefix`, or the data directory of a stopped node. */
  readonly backup: string;
  /** How to reach an S3-compatible store. The variables `AWS_…` supply what is missing. */
  readonly store?: Partial<StoreAccess>;
  /** The default is the end of the backup. */
  readonly point?: RestorePoint;
  /** Whether to accept a backup that is not known to reach the point. */
  readonly orEarlier?: boolean;
  /** The default is this process and its machine. */
  readonly world?: RestoreWorld;
}

/** Opens a backup, finds the moment in each of its shards, and closes it after `use`. */
export async function withMoment<T>(
  { backup, store, point = { type: 'end' }, orEarlier, world = realRestoreWorld }: BackupMoment,
  use: (shards: readonly LocatedShard[]) => Promise<T>,
): Promise<T> {
  const access = { endpoint: '', region: '', accessKey: '', secretKey: '', ...store };
  const sources = await openSources(backup, access, world);
  try {
    return await use(await locateShards(sources, point, orEarlier));
  } finally {
    for (const source of sources) await source.close?.();
  }
}
