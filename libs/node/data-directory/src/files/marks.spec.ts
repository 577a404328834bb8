import { expect, it } from '@jest/globals';
import { memoryDisk } from '../disk/memory-disk.ts';
import { markNewDirectory, protectAfterRollback } from './marks.ts';
import { readOlderPeers } from './older-peers-file.ts';

it('leaves the files from which release 1.4 takes its defaults', async () => {
  const disk = memoryDisk();
  await markNewDirectory('/d', disk);
  await protectAfterRollback('/d', disk);
  expect((await disk.list('/d')).toSorted()).toEqual(['extra-ports', 'older-peers', 'protected']);
  expect(await readOlderPeers('/d', disk)).toBe('none');
});

it('does not take the emptied directory of a member of 1.4 for a new one', async () => {
  const disk = memoryDisk();
  await disk.createDirectory('/d');
  await disk.replaceFile('/d/extra-ports', '');
  await markNewDirectory('/d', disk);
  expect(await readOlderPeers('/d', disk)).toBe('unknown');
});
