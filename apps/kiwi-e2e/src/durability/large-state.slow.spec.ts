import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { createHash } from 'node:crypto';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runKiwi, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak } from '@kiwi/test-needs';

let folder: string;
const clusters: KiwiCluster[] = [];

beforeEach(async () => void (folder = await mkdtemp(join(tmpdir(), 'kiwi-large-state-'))));
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.destroy()));
  await rm(folder, { recursive: true, force: true });
});

async function start(count: number, ...flags: string[]): Promise<KiwiCluster> {
  clusters.push(await KiwiCluster.start(count, flags));
  return clusters.at(-1) as KiwiCluster;
}

const kiwi = (command: string, { port }: KiwiProcess) =>
  runKiwi(command, '--address', `127.0.0.1:${port}`);
const metricsOf = async (port: number) => (await fetch(`http://127.0.0.1:${port}/metrics`)).text();

/** Starts a standalone node from the backup that is made now. */
async function restoredFrom(
  backup: string,
  node: KiwiProcess,
  ...flags: string[]
): Promise<KiwiProcess> {
  expect(await kiwi('backup', node)).toMatchObject({ code: 0 });
  const restored = await KiwiCluster.prepared(1, flags);
  clusters.push(restored);
  const result = await runKiwi('restore', backup, '--data-dir', restored.directory, ...flags);
  expect(result).toMatchObject({ code: 0 });
  await restored.launch();
  return restored.node(0);
}

it('17,000 scripts of 4 kB survive a restart, a full sync and a restore', async () => {
  const cluster = await start(3, `--backup-target=${folder}`);
  const leader = await cluster.leader();
  const [behind] = (await cluster.followers()) as [KiwiProcess];
  await behind.kill();
  const scripts = Array.from({ length: 17_000 }, (_, i) => `return ${i} --`.padEnd(4096, 'x'));
  const shas = scripts.map((source) => createHash('sha1').update(source).digest('hex'));
  const expectScripts = async (node: KiwiProcess) => {
    expect(await ask(node, 'SCRIPT', 'EXISTS', ...shas)).toEqual(shas.map(() => 1));
    expect(await ask(node, 'EVALSHA', shas[16_999] ?? '', '0')).toBe(16_999);
  };
  await withClient(leader, async (client) => {
    for (let at = 0; at < scripts.length; at += 500)
      await client.pipeline(scripts.slice(at, at + 500).map((one) => ['SCRIPT', 'LOAD', one]));
  });
  await expectScripts(await restoredFrom(folder, leader));
  for (const node of cluster.nodes) if (node !== behind) expect(await ask(node, 'SAVE')).toBe('OK');

  await cluster.kill();
  await cluster.launch();
  for (const node of cluster.nodes) await expectScripts(node);
  expect(await metricsOf(behind.port)).toMatch(/^kiwi_snapshots_installed_total\S* 1$/m);
});

if (inSoak(true, false))
  it('users whose JSON has over 64 MiB reach every shard, also after a restore', async () => {
    const users = Array.from({ length: 12 }, (_, i) => `user${i} on >secret ~`.padEnd(1e6, '\x01'));
    const file = join(folder, 'users.acl');
    const backup = join(folder, 'backup');
    await writeFile(file, users.map((user) => `user ${user} +@all\n`).join(''));
    await mkdir(backup);
    const flags = [`--aclfile=${file}`, `--backup-target=${backup}`];
    const node = (await start(1, '--shards=2', ...flags)).node(0);
    const change = async () => (await ask(node, 'ACL', 'SETUSER', 'user11', '>later')) === 'OK';
    await waitUntil('the cluster has adopted the users', change);
    const untilKnown = ({ port }: KiwiProcess) => {
      const isKnown = async () =>
        (await ask({ port: port + 1 }, 'AUTH', 'user11', 'later')) === 'OK';
      return waitUntil('shard 1 has the users', isKnown);
    };
    await untilKnown(node);
    await untilKnown(await restoredFrom(backup, node, '--shards=2'));
  });

it.each([
  ['without shards', [], 'checkpoint'],
  ['in one shard', ['--shards=2'], 'shard-1/member-1/checkpoint'],
])(
  'checkpoints that keep failing %s are a critical finding until one succeeds',
  async (_, flags, path) => {
    const cluster = await start(1, ...flags);
    const node = cluster.node(0);
    const port = node.port + flags.length;
    const save = async () => {
      // The keys are in different shards.
      for (const key of ['a', 'b']) await ask(node, 'INCR', key);
      return ask({ port }, 'SAVE');
    };
    const files = join(cluster.directory, path);
    await rename(files, `${files}-away`);
    for (let i = 0; i < 3; i++) expect(await save()).not.toBe('OK');
    expect((await kiwi('doctor', node)).output).toMatch(/CRITICAL: .* keep failing \(.*ENOENT/);
    expect(await metricsOf(port)).toMatch(/^kiwi_checkpoint_consecutive_failures\S* [3-9]$/m);
    await rename(`${files}-away`, files);
    expect(await save()).toBe('OK');
    expect((await kiwi('doctor', node)).output).not.toContain('keep failing');
  },
);
