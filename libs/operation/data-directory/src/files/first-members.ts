import { join } from 'node:path';
import { StorageError } from '@kiwi/kernel';
import type { Member } from '@kiwi/raft-core';
import { readText } from '../disk/disk.ts';
import { realDisk } from '../disk/real-disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * Returns the members with which the cluster began, and keeps them in a file next to the log. The
 * log names members only after their first change. Without the file, a node whose `cluster.members`
 * was edited would count other voters than its peers, and could lead a cluster of its own.
 *
 * A configuration that names the same members may give them other addresses.
 *
 * @param isNew whether the node has neither voted nor stored an entry
 * @throws StorageError `KIWI_STORAGE_FORMAT` when the file cannot be read
 */
export async function keepFirstMembers(
  dataDirectory: string,
  configured: readonly Member[],
  isNew: boolean,
  disk = realDisk,
): Promise<readonly Member[]> {
  const path = join(dataDirectory, dataFiles.firstMembers);
  const text = (await readText(disk, path)) ?? '';
  const stored = isNew ? [] : parse(text, path);
  if (stored.length > 0 && idsOf(stored) !== idsOf(configured)) return stored;
  const present = configured.map(({ id, address }) => `${id}:${address}\n`).join('');
  if (present !== text) await disk.replaceFile(path, present);
  return configured;
}

function parse(text: string, path: string): Member[] {
  const lines = text.split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const [, id, address] = /^(\d+):(\S+:\d+)$/.exec(line) ?? [];
    if (id !== undefined && address !== undefined) return { id, address, role: 'voter' };
    const reason = `${path} cannot be read: ${JSON.stringify(line)} is not "id:host:port"`;
    throw new StorageError('KIWI_STORAGE_FORMAT', reason);
  });
}

function idsOf(members: readonly Member[]): string {
  return members
    .map(({ id }) => id)
    .sort()
    .join();
}
