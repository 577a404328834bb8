import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { NodeSegmentDisk } from './node-segment-disk.ts';

it('a segment file closes after its running syncs, and refuses later ones', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-segment-'));
  const file = await new NodeSegmentDisk(directory).create('segment');
  file.writeNow(Buffer.alloc(100_000), 0);
  let synced = 0;
  for (let i = 0; i < 3; i++) void file.sync().then(() => synced++);
  await Promise.all([file.close(), file.close()]);
  expect(synced).toBe(3);
  await expect(file.sync()).rejects.toThrow();
  await rm(directory, { recursive: true });
});
