import { existsSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

/** The data of a shard's member. A shard that returns to a machine gets a new directory. */
export function memberDirectory(dataDirectory: string, shard: number, memberId: number): string {
  return join(dataDirectory, `shard-${shard}`, `member-${memberId}`);
}

/** The ids of the members of a shard that have a directory. Only the highest one is in use. */
export async function storedMemberIds(dataDirectory: string, shard: number): Promise<number[]> {
  const directory = join(dataDirectory, `shard-${shard}`);
  const names = existsSync(directory) ? await readdir(directory) : [];
  return names.flatMap((name) => /^member-(\d+)$/.exec(name)?.[1] ?? []).map(Number);
}
