import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { Backup, BackupReader, openTarget } from './index.ts';
import { TestNode } from './testing/test-node.ts';

it('runs the example of the README', async () => {
  const directory = await mkdtemp(join(tmpdir(), 'kiwi-backup-'));
  const source = new TestNode(join(directory, 'node'));
  source.write('hello');
  const access = { endpoint: '', region: '', accessKey: '', secretKey: '' };
  const target = openTarget(directory, access, process.env);
  const options = { intervalMs: 5000, keepDays: 7, release: '1.0.0', wallClock: Date.now };
  const backup = new Backup({ source, target, ...options });
  backup.start();
  await backup.now();
  source.write('again');
  await backup.stop();

  const reader = await BackupReader.open(target);
  const plan = reader.plan(() => true);
  if (plan === null) throw new Error('there is no checkpoint');
  await reader.fetchCheckpoint(plan.checkpoint, join(directory, 'restored'));
  expect(await readdir(join(directory, 'restored'))).toHaveLength(2);
  const found = [];
  for await (const entries of reader.entries(plan.log, plan.checkpoint.index)) {
    found.push(...entries.map(({ data }) => Buffer.from(data).toString()));
  }
  expect(found).toEqual(['again']);
  await rm(directory, { recursive: true });
});
