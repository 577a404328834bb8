import { join } from 'node:path';
import { exists } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { folderPrefixes } from '../layout.ts';

/** The data of a shard's member. A shard that returns to a machine gets a new directory. */
export function memberDirectory(dataDirectory: string, shard: number, memberId: number): string {
  const { shard: ofShard, member: ofMember } = folderPrefixes;
  return join(dataDirectory, `${ofShard}${shard}`, `${ofMember}${memberId}`);
}

/** The ids of the members of a shard that have a directory. Only the highest one is in use. */
export async function storedMemberIds(
  dataDirectory: string,
  shard: number,
  disk = realDisk,
): Promise<number[]> {
  const directory = join(dataDirectory, `${folderPrefixes.shard}${shard}`);
  const names = (await exists(disk, directory)) ? await disk.list(directory) : [];
  const pattern = new RegExp(`^${folderPrefixes.member}(\\d+)$`);
  return names.flatMap((name) => pattern.exec(name)?.[1] ?? []).map(Number);
}
