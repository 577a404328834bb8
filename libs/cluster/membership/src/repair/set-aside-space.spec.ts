import { expect, it } from '@jest/globals';
import { memoryDisk } from '@kiwi/data-directory';
import type { Disk } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import { markAsOldCopy, pruneDamagedFolders, putAside } from './damaged-folders.ts';
import { SetAsideSpace } from './set-aside-space.ts';

const member = '/data/shard-1/member-2';

async function setAside(disk: Disk): Promise<string> {
  await disk.createDirectory(`${member}/log`);
  await disk.replaceFile(`${member}/log/entries`, 'x'.repeat(1_000));
  return putAside(disk, member, 0);
}

async function reasonAfterSearch(disk: Disk): Promise<string> {
  const space = new SetAsideSpace('/data', { disk, clock: realClock }, silentLogger);
  space.reclaim();
  await space.settled();
  return space.explain('full');
}

it('deletes an old copy, but not before the rebuild is complete', async () => {
  const disk = memoryDisk();
  const folder = await setAside(disk);
  await markAsOldCopy(disk, folder);
  expect(await reasonAfterSearch(disk)).toContain(folder);
  await pruneDamagedFolders(disk, member, silentLogger);
  expect(await disk.list(member)).toHaveLength(1);
  expect(await reasonAfterSearch(disk)).toBe('full');
  expect(await disk.list(member)).toEqual([]);
});

it('keeps other data, and names them with their size', async () => {
  const disk = memoryDisk();
  const folder = await setAside(disk);
  await pruneDamagedFolders(disk, member, silentLogger);
  expect(await reasonAfterSearch(disk)).toBe(`full; set-aside files take 1000 bytes in ${folder}`);
});

it('keeps and names an old copy that an operator has renamed', async () => {
  const disk = memoryDisk();
  const folder = `${member}/damaged-keep`;
  await disk.createDirectory(folder);
  await disk.replaceFile(`${folder}/obsolete`, '');
  expect(await reasonAfterSearch(disk)).toContain(folder);
});
