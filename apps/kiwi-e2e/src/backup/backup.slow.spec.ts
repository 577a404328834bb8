import { execFileSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { RespClient } from '@kiwi/resp-protocol/testing';
import { ask, KiwiCluster, runKiwi, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { findLosses, WriteLedger, writeLoad } from '../harness/write-load.ts';

let folder: string;
let place: string;
const clusters: KiwiCluster[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-backup-'));
  place = join(folder, 'backup');
  await mkdir(place);
});
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.destroy()));
  await rm(folder, { recursive: true, force: true });
});

/** The complete files of a folder of the backup, which are in the folder or in its tree. */
async function pathsIn(name: string): Promise<string[]> {
  const paths = await readdir(place, { recursive: true });
  return paths
    .filter((path) => path.startsWith(name) && /(?:\.json|[\da-f]{64})$/.test(path))
    .sort();
}

it('an accidental FLUSHALL is undone, with everything that was acknowledged before it', async () => {
  const debug = '--enable-debug-command=yes';
  const cluster = await KiwiCluster.start(3, [
    `--backup-target=${place}`,
    '--backup-interval-ms=100',
    debug,
  ]);
  clusters.push(cluster);
  const [node] = (await cluster.followers()) as [KiwiProcess];
  const ledger = new WriteLedger();
  let isStopped = false;
  const load = writeLoad(node.port, 'before', 20, ledger, () => isStopped);
  // The next leader continues the backup.
  await (await cluster.leader()).kill();
  await cluster.leader();
  const { size } = ledger.acknowledged;
  await waitUntil('writes go on', () => ledger.acknowledged.size > size + 1_000);
  // Nothing before the first checkpoint can be restored.
  const hasCheckpoint = async () => (await pathsIn('checkpoints')).length > 0;
  await waitUntil('the backup has begun', hasCheckpoint);
  isStopped = true;
  await load;
  expect(ledger.acknowledged.size).toBeGreaterThan(0);
  const digest = await ask(node, 'DEBUG', 'DIGEST');

  // In one pipeline, the FLUSHALL shares a log entry with other commands.
  const client = await RespClient.connect({ port: node.port });
  await client.pipeline([['SET', 'last', 'one'], ['FLUSHALL'], ['SET', 'key', 'later']]);
  await client.close();
  const made = await runKiwi('backup', '--address', `127.0.0.1:${node.port}`);
  expect(made).toMatchObject({ code: 0, output: expect.stringContaining(place) });

  const restored = await KiwiCluster.prepared(3, [debug]);
  clusters.push(restored);
  const members = restored.nodes.map(({ port }, i) => `${i + 1}:127.0.0.1:${port}`).join(',');
  const data = join(folder, 'data');
  const undone = await runKiwi(
    ...['restore', place, '--before', 'FLUSHALL', '--data-dir', data, '--members', members],
  );
  expect(undone).toMatchObject({ code: 0, output: expect.stringContaining('new cluster') });
  for (const id of [1, 2, 3]) {
    await cp(data, join(restored.directory, `node-${id}`), { recursive: true });
  }
  await restored.launch();
  expect(await ask(restored.node(1), 'GETDEL', 'last')).toBe('one');
  expect(await ask(restored.node(2), 'DEBUG', 'DIGEST')).toBe(digest);
  expect(await findLosses(restored.node(0).port, ledger)).toEqual([]);
});

it('after the loss of a majority, the data of a survivor begin a new cluster', async () => {
  const debug = '--enable-debug-command=yes';
  const cluster = await KiwiCluster.start(3, [debug]);
  clusters.push(cluster);
  const survivor = cluster.node(1);
  for (const value of ['1', '2', '3']) await ask(survivor, 'RPUSH', 'list', value);
  const digest = await ask(survivor, 'DEBUG', 'DIGEST');
  const data = join(folder, 'data');
  const restore = () => runKiwi('restore', join(cluster.directory, 'node-2'), '--data-dir', data);
  expect(await restore()).toMatchObject({
    code: 1,
    output: expect.stringContaining('is open in another process'),
  });
  await cluster.kill();
  expect(await restore()).toMatchObject({ code: 0, output: expect.stringContaining('It lacks') });

  const restored = await KiwiCluster.prepared(1, [debug]);
  clusters.push(restored);
  await cp(data, restored.directory, { recursive: true });
  await restored.launch();
  expect(await ask(restored.node(0), 'DEBUG', 'DIGEST')).toBe(digest);
});

it('files that something else removes are replaced, and show wherever the operator looks', async () => {
  const cluster = await KiwiCluster.start(1, [`--backup-target=${place}`]);
  clusters.push(cluster);
  const node = cluster.node(0);
  const kiwi = async (command: string) =>
    (await runKiwi(command, '--address', `127.0.0.1:${node.port}`)).output;
  for (const value of ['old', 'new']) {
    await ask(node, 'SET', 'key', value);
    await kiwi('backup');
  }
  const [oldest = ''] = await pathsIn('checkpoints');
  for (const path of ['kiwi-backup.json', ...(await pathsIn('data')), oldest]) {
    await rm(join(place, path), { recursive: true });
  }
  expect(await kiwi('backup')).toContain('has removed or archived');
  expect(await ask(node, 'INFO', 'persistence')).toMatch(/backup_lost_files:[1-9]/);
  expect(await kiwi('doctor')).toContain('which were removed or archived');
  const restored = await runKiwi('restore', place, '--data-dir', join(folder, 'data'));
  expect(restored.output).toContain('Restored 1 key ');
});

it('a node ends although the directory of its backup hangs', async () => {
  // Opening a named pipe waits for its other end.
  execFileSync('mkfifo', [join(place, 'kiwi-backup.json')]);
  const cluster = await KiwiCluster.start(1, [`--backup-target=${place}`]);
  clusters.push(cluster);
  const node = cluster.node(0);
  expect(await ask(node, 'SET', 'key', 'value')).toBe('OK');
  // The backup of a new cluster begins once the cluster has its id.
  await waitUntil('the backup has begun', async () => {
    const metrics = await (await fetch(`http://127.0.0.1:${node.port}/metrics`)).text();
    return /^kiwi_backup_copying\S* 1$/m.test(metrics);
  });
  await node.stop();
  expect(node.output).toMatch(/backup_incomplete[^]*node_stopped/);
});

it('a deletion of several megabytes is listed and undone, alone or in a transaction', async () => {
  const cluster = await KiwiCluster.start(1, [`--backup-target=${place}`]);
  clusters.push(cluster);
  const { port } = cluster.node(0);
  const backUp = () => runKiwi('backup', '--address', `127.0.0.1:${port}`);
  await backUp();
  const missing = Array.from({ length: 6000 }, (_, i) => String(i).padEnd(1000, '.'));
  const client = await RespClient.connect({ port });
  await client.pipeline([
    ['SELECT', '3'],
    ['DEL', 'earlier'],
    ['MSET', 'a', '1', 'b', '2', 'c', '3'],
    ['DEL', 'a', ...missing],
    ...[['MULTI'], ['GETDEL', 'b'], ['UNLINK', 'c', ...missing], ['EXEC']],
  ]);
  await client.close();
  await backUp();

  const { output } = await runKiwi('restore', place, '--dry-run');
  expect(output).toMatch(/db 3 {2}UNLINK c .*\n.*db 3 {2}DEL a .*\(6001 arguments\)\n/);
  const [, position = ''] = /(\d+:\d+) .*UNLINK/.exec(output) ?? [];
  const undo = async (command: string) =>
    (await runKiwi('restore', place, '--before', command, '--data-dir', join(folder, command)))
      .output;
  expect(await undo('DEL')).toContain('Restored 3 keys');
  expect(await undo(position)).toContain('Restored 2 keys');
});
