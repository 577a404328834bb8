import { expect, it } from '@jest/globals';
import { memoryDisk } from '@kiwi/data-directory';
import { silentLogger } from '@kiwi/kernel';
import { pruneDamagedFolders, putAside } from './damaged-folders.ts';

const day = (number: number) => Date.UTC(2030, 0, number);

it('completes an interrupted move in the same folder', async () => {
  const disk = memoryDisk();
  await disk.createDirectory('/data/log');
  const aside = await putAside(disk, '/data', day(1));
  await disk.createDirectory('/data/checkpoint');
  expect(await putAside(disk, '/data', day(1))).toBe(aside);
  expect(await disk.list('/data')).toEqual(['damaged-2030-01-01T00-00-00-000Z']);
  expect((await disk.list(aside)).toSorted()).toEqual(['checkpoint', 'log']);
});

it('deletes the folders of earlier rebuilds, but not the newest and renamed ones', async () => {
  const disk = memoryDisk();
  const first = await putAside(disk, '/data', day(1));
  await putAside(disk, '/data', day(2));
  const newest = await putAside(disk, '/data', day(3));
  const others = [`${first}-keep`, '/data/log'];
  for (const path of others) await disk.createDirectory(path);
  await pruneDamagedFolders(disk, '/data', silentLogger);
  const paths = (await disk.list('/data')).map((name) => `/data/${name}`);
  expect(paths.toSorted()).toEqual([...others, newest].toSorted());
});
