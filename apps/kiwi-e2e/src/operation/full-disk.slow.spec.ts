import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, rmdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import {
  ask,
  KiwiCluster,
  patientFlags,
  secretFlag,
  waitUntil,
  withClient,
} from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak, needsThat } from '@kiwi/test-needs';

const volumeBytes = 50_000_000;
const value = 'x'.repeat(500_000);
const volumes: string[] = [];

function mount(place: string): boolean {
  volumes.push(place);
  mkdirSync(place, { recursive: true });
  return (
    spawnSync('mount', ['-t', 'tmpfs', '-o', `size=${volumeBytes}`, 'tmpfs', place]).status === 0
  );
}

function unmountAll(): void {
  for (const place of volumes.splice(0)) {
    spawnSync('umount', ['-l', place]);
    rmdirSync(place);
  }
}

const mayMount = mount(mkdtempSync(join(tmpdir(), 'kiwi-volume-')));
unmountAll();

/** Another program takes all that is left. */
function takeLastBytes(place: string): void {
  expect(() => appendFileSync(join(place, 'filler'), Buffer.alloc(volumeBytes))).toThrow(/ENOSPC/);
}

/** Returns the error, or null. */
async function set(node: KiwiProcess, key: string): Promise<string | null> {
  const reply = await withClient(node, (client) => client.command('SET', key, value));
  return reply.type === 'error' ? reply.line : null;
}

/** Writes until the node refuses, even after a checkpoint. Returns the keys. */
async function fill(node: KiwiProcess): Promise<string[]> {
  const keys: string[] = [];
  for (let before = -1; keys.length > before;) {
    before = keys.length;
    // A checkpoint that does not fit may suspend the log for a moment, with another MISCONF.
    const isFull = async (): Promise<boolean> => {
      let error: string | null;
      while ((error = await set(node, `k${keys.length}`)) === null) keys.push(`k${keys.length}`);
      return /^MISCONF The disk of member \d is nearly full/.test(error);
    };
    await waitUntil(() => `the disk is nearly full\n${node.output}`, isFull);
    await withClient(node, (client) => client.command('SAVE'));
  }
  return keys;
}

async function takesWrites(node: KiwiProcess): Promise<void> {
  const isTaken = async () => (await set(node, 'new')) === null;
  await waitUntil(() => `writes resume\n${node.output}`, isTaken);
}

needsThat(
  describe,
  mayMount,
  'the right to mount a tmpfs',
)('data in memory on a full disk', () => {
  let cluster: KiwiCluster;
  afterEach(async () => {
    await cluster.kill();
    unmountAll();
    await cluster.destroy();
  });

  async function start(count: number, flag: string, small = count): Promise<KiwiProcess> {
    cluster = await KiwiCluster.prepared(count, [
      flag,
      secretFlag,
      ...(small < count ? patientFlags : []),
    ]);
    for (let id = 1; id <= small; id++)
      mount(join(cluster.directory, count > 1 ? `node-${id}` : ''));
    await cluster.launch();
    return cluster.node(count - 1);
  }

  async function restart(): Promise<void> {
    await cluster.kill();
    await cluster.launch();
  }

  describe.each(['segments', 'leveldb'])('with the engine %s', (engine) => {
    const flag = `--cluster-log-engine=${engine}`;

    it.each(inSoak([1, 3], engine === 'segments' ? [3] : [1]))(
      '%d nodes start, serve reads, and recover after deletions',
      async (count) => {
        const node = await start(count, flag);
        const keys = await fill(node);
        expect(keys.length * value.length).toBeGreaterThan(volumeBytes / 4);
        await restart();
        expect(await ask(node, 'DBSIZE')).toBe(keys.length);
        const deleted = keys.filter((_, i) => i % 3 > 0);
        expect(await ask(node, 'DEL', ...deleted)).toBe(deleted.length);
        for (const one of cluster.nodes) await takesWrites(one);
        expect(await ask(node, 'GET', 'k0')).toBe(value);
      },
    );

    it('a node starts without a free byte, also twice, and recovers after FLUSHALL', async () => {
      const node = await start(1, flag);
      const keys = await fill(node);
      for (let starts = 0; starts < 2; starts++) {
        await node.kill();
        takeLastBytes(cluster.directory);
        await cluster.launch();
        expect(await ask(node, 'DBSIZE')).toBe(keys.length);
      }
      expect(await ask(node, 'FLUSHALL')).toBe('OK');
      await takesWrites(node);
    });

    it('the log does not fill a volume that has room for the data', async () => {
      const node = await start(1, flag);
      for (let bytes = 0; bytes < 2 * volumeBytes; bytes += value.length) await takesWrites(node);
      expect(node.output).not.toContain('disk_failed');
    });
  });

  it('a machine with shards starts without a free byte, and recovers after FLUSHALL', async () => {
    const node = await start(1, '--shards=2');
    const keys = await fill(node);
    await node.stop();
    takeLastBytes(cluster.directory);
    await cluster.launch();
    expect(await ask(node, 'DBSIZE')).toBe(keys.length);
    expect(await ask(node, 'FLUSHALL')).toBe('OK');
    await takesWrites(node);
  });

  it('one full member of three does not stop the others', async () => {
    const node = await start(3, '--cluster-log-engine=segments', 1);
    await waitUntil('it has a reserve', () =>
      existsSync(join(cluster.directory, 'node-1/reserve')),
    );
    for (let i = 0; i < 120; i++) expect(await set(node, `k${i}`)).toBeNull();
    await waitUntil('its log fails', () => cluster.node(0).output.includes('disk_failed'));
    expect(await set(node, 'last')).toBeNull();
  });
});
