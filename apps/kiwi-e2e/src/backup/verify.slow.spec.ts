import { cp, mkdir, mkdtemp, readdir, rm, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ask, KiwiCluster, runKiwi, waitUntil, withClient } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';

let folder: string;
let place: string;
let keyFile: string;
const clusters: KiwiCluster[] = [];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'kiwi-verify-'));
  place = join(folder, 'backup');
  keyFile = join(folder, 'keys');
  await mkdir(place);
  await writeFile(keyFile, 'ab'.repeat(32));
});
afterEach(async () => {
  await Promise.all(clusters.splice(0).map((cluster) => cluster.destroy()));
  await rm(folder, { recursive: true, force: true });
});

const flagsOf = (...more: string[]) => [
  `--backup-target=${place}`,
  '--backup-interval-ms=100',
  ...more,
];
const kiwiAt = ({ port }: KiwiProcess, command: string) =>
  runKiwi(command, `--address=127.0.0.1:${port}`);
const failure = (text: string) => ({ code: 1, output: expect.stringContaining(text) });

async function started(...more: string[]): Promise<KiwiCluster> {
  const cluster = await KiwiCluster.start(1, flagsOf(...more));
  clusters.push(cluster);
  return cluster;
}

function fill(node: KiwiProcess, prefix: string, count: number): Promise<unknown> {
  const sets = Array.from({ length: count }, (_, i) => [
    'SET',
    `${prefix}${i}`,
    'x'.repeat(10_000),
  ]);
  return withClient(node, (client) => client.pipeline(sets));
}

it('verifies encrypted shards with data on disk, by the configuration of a node', async () => {
  const flags = ['--shards=2', '--storage-memory-bytes=1mb', `--backup-key-file=${keyFile}`];
  const node = (await started(...flags)).node(0);
  await fill(node, 'saved', 1_000);
  expect(await kiwiAt(node, 'backup')).toMatchObject({ code: 0 });
  await fill(node, 'logged', 500);
  await node.stop();
  const config = join(folder, 'kiwi.conf');
  await writeFile(config, `[backup]\ntarget = "${place}"\nkey_file = "${keyFile}"\n`);
  const scratch = join(folder, 'scratch');
  const verify = () =>
    runKiwi('verify', '-c', config, '--storage-memory-bytes=1mb', '--data-dir', scratch);
  const before = await readdir(place, { recursive: true });
  expect(await verify()).toMatchObject({
    code: 0,
    output: expect.stringMatching(/Verified 1,?500 keys as of 20.*The data match \d+ digests/s),
  });
  expect(await readdir(place, { recursive: true })).toEqual(before);

  const piece = before.findLast((path) => path.endsWith('.gz')) as string;
  await truncate(join(place, piece), 100);
  expect(await verify()).toMatchObject(failure('was changed, truncated or replaced'));
  expect(await readdir(scratch)).toEqual([]);
});

it('a staging copy never takes over the backup, whatever it writes', async () => {
  const production = await started();
  const node = production.node(0);
  await ask(node, 'SET', 'shared', 'yes');
  await kiwiAt(node, 'backup');
  const staging = await KiwiCluster.prepared(1, flagsOf('--checkpoint-trailing-bytes=0'));
  clusters.push(staging);
  await node.stop();
  await cp(production.directory, staging.directory, { recursive: true });
  await production.launch();
  await ask(node, 'SET', 'paid', 'yes');
  await kiwiAt(node, 'backup');

  await staging.launch();
  const copy = staging.node(0);
  await fill(copy, 'staging', 2_000);
  for (let i = 0; i < 20; i++) await ask(copy, 'INCR', 'entries');
  await ask(copy, 'SAVE');
  await copy.stop();
  await staging.launch();
  expect(await kiwiAt(copy, 'backup')).toMatchObject(failure('holds another history'));
  await waitUntil('the copy says why', () => copy.output.includes('holds another history'));

  expect(await kiwiAt(node, 'backup')).toMatchObject({ code: 0 });
  const verified = await runKiwi('verify', place);
  expect(verified).toMatchObject({ code: 0, output: expect.stringContaining('Verified 2 keys') });
});

it('with a key, the files of another node beside a backup are not restored', async () => {
  const node = (await started(`--backup-key-file=${keyFile}`)).node(0);
  await kiwiAt(node, 'backup');
  const other = await KiwiCluster.start(1);
  clusters.push(other);
  await ask(other.node(0), 'SET', 'planted', 'yes');
  await other.node(0).stop();
  const restore = (source: string) =>
    runKiwi('restore', source, '--key-file', keyFile, '--data-dir', join(folder, 'restored'));
  expect(await restore(other.directory)).toMatchObject(failure('no key can authenticate'));
  for (const name of ['log', 'checkpoint'])
    await cp(join(other.directory, name), join(place, name), { recursive: true });
  expect(await restore(place)).toMatchObject(failure('holds both a backup'));
});
