import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { FileSnapshotStore } from '@kiwi/checkpoint-storage';
import { foundingSnapshot } from '@kiwi/raft-core';
import type { SnapshotReader } from '@kiwi/raft-core';
import { TextMap } from '@kiwi/raft-core/testing';
import { worldOf } from '../world.ts';
import { writeBackup } from './backup-file.ts';
import { restoreCluster } from './restore-cluster.ts';

const root = mkdtempSync(join(tmpdir(), 'kiwi-private-'));
afterAll(() => rmSync(root, { recursive: true }));

it('lets no other user read snapshots, backups or logs', async () => {
  const store = new FileSnapshotStore({
    directory: join(root, 'old'),
    stateMachine: new TextMap(),
  });
  await store.open();
  await store.save(foundingSnapshot(9, 2, [{ id: 'old', address: 'old' }]));
  const backup = join(root, 'backups/state');
  const reader = (await store.read()) as SnapshotReader;
  await writeBackup(worldOf({}), backup, reader, () => undefined);
  await reader.close();
  await store.close();
  await restoreCluster({
    id: 'a',
    address: '127.0.0.1:7001',
    directory: join(root, 'new'),
    backup,
  });

  // LevelDB creates its own files, which only their directory hides.
  const ofLevel = /log\/(?:\d+\.(?:log|ldb)|CURRENT|LOCK|LOG(?:\.old)?|MANIFEST-\d+)$/;
  const paths = readdirSync(root, { recursive: true, encoding: 'utf8' });
  const open = paths.filter((path) => (statSync(join(root, path)).mode & 0o077) !== 0);
  expect(open.filter((path) => !ofLevel.test(path))).toEqual([]);
});
