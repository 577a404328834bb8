import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { ask, KiwiCluster, runKiwi, waitUntil } from '@kiwi/test-cluster';
import { needs } from '@kiwi/test-needs';
import { Connections } from './connections.ts';
import type { Connection } from './connections.ts';
import { keyOfShard } from '../harness/slot-leaders.ts';
import { operate } from './machines.ts';

const library =
  "#!lua name=l\nredis.register_function{function_name='f', callback=function() return 7 end, flags={'no-writes'}}";
const readers: Readonly<Record<string, (key: string) => string[]>> = {
  text: (key) => ['GET', key],
  list: (key) => ['LRANGE', key, '0', '-1'],
  zset: (key) => ['ZRANGE', key, '0', '-1', 'WITHSCORES'],
};
const connections = new Connections();
let directory: string;
let cluster: KiwiCluster;
let kiwi: Connection;

/** Writes to two ordinary databases and the pinned one. A write that is applied twice shows. */
async function write(client: Connection): Promise<void> {
  const many = Array.from({ length: 1_400 }, (_, i) => `${i}`);
  const commands = many
    .slice(0, 20)
    .flatMap((n) => [
      ['SELECT', `${Number(n) % 3}`],
      ['MULTI'],
      ['INCR', `text:${n}`],
      ['EXPIREAT', `text:${n}`, '4000000000'],
      ['EXEC'],
      ['RPUSH', `list:${n}`, n],
      ['ZADD', `zset:${n}`, ...many],
    ]);
  await client.pipeline(...commands, ['SELECT', '0'], ['FUNCTION', 'LOAD', 'REPLACE', library]);
}

async function contentOf(client: Connection): Promise<string> {
  const content: unknown[] = [];
  for (const db of ['2', '1', '0']) {
    await client('SELECT', db);
    const keys = ((await client('KEYS', '*')) as string[]).sort();
    const reads = keys.flatMap((key) => [
      readers[key.slice(0, 4)]?.(key) ?? ['TYPE', key],
      ['EXPIRETIME', key],
      ['FCALL_RO', 'f', '1', key],
    ]);
    content.push(keys, await client.pipeline(...reads));
  }
  return JSON.stringify(content);
}

async function untilEqual(copy: Connection, original: Connection): Promise<void> {
  const expected = await contentOf(original);
  await waitUntil('the copy is complete', async () => (await contentOf(copy)) === expected);
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-shards-'));
  await mkdir(join(directory, 'backup'));
  cluster = await KiwiCluster.start(1, [
    '--shards=3',
    '--pinned-databases=2',
    `--backup-target=${directory}/backup`,
  ]);
  kiwi = await connections.open(cluster.node(0).port + 1);
  await write(kiwi);
});
afterAll(async () => {
  await connections.closeAll();
  await cluster.destroy();
  await rm(directory, { recursive: true });
});

it('export and import cover all shards', async () => {
  const before = await contentOf(kiwi);
  const file = join(directory, 'all.rdb');
  expect(await operate(cluster.node(0), 'export', file)).toContain('Exported 60 keys');
  await kiwi.pipeline(['FLUSHALL'], ['FUNCTION', 'FLUSH']);
  await operate(cluster.node(0), 'import', file);
  expect(await contentOf(kiwi)).toBe(before);
});

it.each([1, 2])('a backup undoes FLUSHALL into %i shards', async (shards) => {
  await write(kiwi);
  await kiwi('ACL', 'SETUSER', 'ann');
  const before = await contentOf(kiwi);
  await kiwi.pipeline(['FLUSHALL'], ['SET', 'text:later', 'v']);
  await operate(cluster.node(0), 'backup');
  const restored = await KiwiCluster.prepared(
    1,
    shards === 1 ? [] : [`--shards=${shards}`, '--pinned-databases=2'],
  );
  const options = ['--before=FLUSHALL', `--shards=${shards}`, `--data-dir=${restored.directory}`];
  expect(await runKiwi('restore', `${directory}/backup`, ...options)).toEqual({
    code: 0,
    output: expect.stringContaining('Restored'),
  });
  await restored.launch();
  expect(await contentOf(await connections.open(restored.node(0).port))).toBe(before);
  expect(await ask(restored.node(0), 'ACL', 'USERS')).toEqual(['ann', 'default']);
  await restored.destroy();
});

it('a restore keeps the pinned databases through one shard, or pins others', async () => {
  const before = await contentOf(kiwi);
  await operate(cluster.node(0), 'backup');
  const restore = async (from: string, to: string, ...flags: string[]) =>
    (await runKiwi('restore', from, `--data-dir=${to}`, ...flags)).output;
  const backup = join(directory, 'backup');
  const one = join(directory, 'one');
  await restore(backup, one, '--shards=1');
  for (const [from, pinned, ...flags] of [
    [one, '2'],
    [backup, '1', '--pinned-databases=1'],
  ] as const) {
    const restored = await KiwiCluster.prepared(1, ['--shards=2', `--pinned-databases=${pinned}`]);
    expect(await restore(from, restored.directory, '--shards=2', ...flags)).toContain(
      `Start it with --shards 2 --pinned-databases ${pinned}.`,
    );
    await restored.launch();
    expect(await contentOf(await connections.open(restored.node(0).port + 1))).toBe(before);
    await restored.destroy();
  }
});

needs(describe, 'redis-server-7.2')('beside redis-server', () => {
  let server: OracleServer;
  let redis: Connection;

  beforeAll(async () => {
    server = await OracleServer.start();
    redis = await connections.open(server.port);
    await redis('CONFIG', 'SET', 'repl-diskless-sync-delay', '0');
  });
  afterAll(() => server.stop());

  it('one replica gets the data and the writes of all shards, also after FLUSHALL', async () => {
    await write(kiwi);
    await redis('REPLICAOF', '127.0.0.1', String(cluster.node(0).port));
    await untilEqual(redis, kiwi);
    await kiwi.pipeline(['SELECT', '2'], ['SET', 'text:flushed', 'v'], ['FLUSHDB']);
    await write(kiwi);
    await untilEqual(redis, kiwi);
    expect(cluster.node(0).output).not.toContain('replica_disconnected');
    await kiwi('FLUSHALL');
    await write(kiwi);
    await untilEqual(redis, kiwi);
    await redis('REPLICAOF', 'NO', 'ONE');
  });

  it('all shards follow it, until it moves data between two of them', async () => {
    const [a = '', b = '', c = ''] = [0, 1, 2].map((shard) => keyOfShard(shard, 3, 'text:x'));
    await write(redis);
    expect(await kiwi('REPLICAOF', '127.0.0.1', String(server.port))).toBe('OK');
    await untilEqual(kiwi, redis);
    await write(redis);
    await redis.pipeline(['MSET', a, '1', b, '2', c, '3'], ['DEL', b, c]);
    await redis.pipeline(['SELECT', '2'], ['SET', b, '4'], ['RENAME', b, c], ['SELECT', '0']);
    await untilEqual(kiwi, redis);
    expect(await kiwi('INFO', 'replication')).toContain('master_link_status:up');
    await redis('RENAME', a, c);
    await waitUntil('INFO names the reason', async () =>
      /status:down[^]*RENAME with keys of different shards/.test(String(await kiwi('INFO'))),
    );
    expect(await kiwi('REPLICAOF', 'NO', 'ONE')).toEqual({
      line: expect.stringMatching(/^ERR Kiwi lacks data/),
    });
    expect(await kiwi('SET', b, 'v')).toEqual({ line: expect.stringMatching(/^READONLY/) });
    expect(await kiwi('REPLICAOF', 'NONE', 'FORCE')).toBe('OK');
    expect(await kiwi('SET', a, 'v')).toBe('OK');
  });
});
