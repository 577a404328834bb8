import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { OracleServer } from '@kiwi/redis-oracle';
import { KiwiCluster, patientFlags, runKiwi, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { inSoak, needs } from '@kiwi/test-needs';
import { firstUpdate } from '../console/first-update.ts';
import { Connections } from '../shards/connections.ts';
import type { Connection } from '../shards/connections.ts';
import { operate } from '../shards/machines.ts';
import { fieldsOf } from '../soak/workloads/feeds/feed-readers.ts';

type Entry = [id: string, fields: string[]];

const connections = new Connections();
const clusters: KiwiCluster[] = [];
const run = (client: Connection, line: string) => client(...line.split(' '));
const error = (pattern: RegExp) => ({ line: expect.stringMatching(pattern) });
const infoOf = async (client: Connection) =>
  fieldsOf((await run(client, 'FEED INFO f')) as string[]);
const entriesOf = async (client: Connection, after = '0') =>
  (await run(client, `XRANGE __feed__:f (${after} +`)) as Entry[];
const changesOf = async (client: Connection, after?: string) =>
  (await entriesOf(client, after)).map(([, [, op, , key]]) =>
    op === 'reset' ? op : `${op} ${key}`,
  );

async function launch(cluster: KiwiCluster): Promise<Connection> {
  clusters.push(cluster);
  await cluster.launch();
  return connections.open(cluster.node(0).port);
}

afterAll(async () => {
  await connections.closeAll();
  await Promise.all(clusters.map((cluster) => cluster.destroy()));
});

describe.each(inSoak([1, 2], [2]))('a feed with data on disk in %i shards', (shards) => {
  const streamsOf = (count: number) =>
    count === 1 ? ['__feed__:f'] : ['__feed__:f:0', '__feed__:f:1'];
  const flagsOf = (count: number) => (count === 1 ? [] : [`--shards=${count}`]);
  const keys = Array.from({ length: 300 }, (_, i) => `k${i}`);
  let directory: string;
  let cluster: KiwiCluster;
  let kiwi: Connection;

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kiwi-feeds-'));
    const flags = ['--storage-memory-bytes=0', `--backup-target=${directory}`, ...flagsOf(shards)];
    cluster = await KiwiCluster.prepared(1, flags);
    kiwi = await launch(cluster);
    await run(kiwi, 'FEED CREATE f PREFIX k');
    for (const stream of streamsOf(shards)) await run(kiwi, `XGROUP CREATE ${stream} g $`);
    await kiwi.pipeline(...keys.map((key) => ['SET', key, key.repeat(100)]));
    await run(kiwi, `XREADGROUP GROUP g c COUNT 20 STREAMS ${streamsOf(shards)[0]} >`);
  });
  afterAll(async () => {
    await cluster.kill();
    await rm(directory, { recursive: true });
  });

  it('keeps its records and groups through a checkpoint and kill -9', async () => {
    await kiwi('SAVE');
    await run(kiwi, 'DEL k0');
    const entries = await entriesOf(kiwi);
    const { groups } = await infoOf(kiwi);
    expect(entries).toHaveLength(301);
    await cluster.kill();
    kiwi = await launch(cluster);
    expect([await entriesOf(kiwi), (await infoOf(kiwi))['groups']]).toEqual([entries, groups]);
  });

  it('shows its size and lag in kiwi status, the metrics and the console', async () => {
    const node = cluster.node(0);
    const [text, json] = await Promise.all([
      operate(node, 'status'),
      operate(node, 'status', '--json'),
    ]);
    expect(text).toMatch(/^FEED .*\nf +301 +0\.1 MiB +g 281$/m);
    const { bytes } = await infoOf(kiwi);
    const groups = [{ name: 'g', lag_records: 281, is_trimmed: false }];
    expect(JSON.parse(json)).toMatchObject({ feeds: [{ name: 'f', records: 301, bytes, groups }] });
    const lags = JSON.stringify(await firstUpdate(node.port)).matchAll(/"name":"g","lag":(\d+)/g);
    expect([...lags].reduce((sum, [, lag]) => sum + Number(lag), 0)).toBe(281);
  });

  it('is only for users who may read its prefix, at every port and in RESP3', async () => {
    await run(kiwi, 'ACL SETUSER all on >pw %R~k* +@stream');
    await run(kiwi, 'ACL SETUSER some on >pw ~k1* ~__feed__:* +@stream');
    const { ports } = cluster.node(0);
    for (const port of shards === 1 ? ports : [...ports, ...ports.map((one) => one - 10_000)]) {
      const client = await connections.open(port);
      const read = 'XREAD COUNT 1 STREAMS __feed__:f 0';
      await run(client, 'HELLO 3 AUTH all pw');
      expect(await run(client, read)).toEqual(new Map([['__feed__:f', [expect.anything()]]]));
      expect(await run(client, 'FEED DROP f')).toEqual(error(/^NOPERM/));
      await run(client, 'AUTH some pw');
      for (const line of [read, 'XLEN __feed__:f', `XRANGE ${streamsOf(shards).at(-1)} - +`])
        expect([line, await run(client, line)]).toEqual([line, error(/^(?:NOPERM|MOVED)/)]);
      expect(await run(client, read)).toEqual(error(/^NOPERM/));
    }
  });

  it('is not in an export', async () => {
    const file = join(cluster.directory, 'all.rdb');
    expect(await operate(cluster.node(0), 'export', file)).toContain('Exported 299 keys');
    expect(await readFile(file, 'latin1')).not.toContain('__feed__');
  });

  it('begins anew in a restore with another number of shards', async () => {
    const [lastId] = (await entriesOf(kiwi)).at(-1) as Entry;
    await operate(cluster.node(0), 'backup');
    const count = 3 - shards;
    const restored = await KiwiCluster.prepared(1, flagsOf(count));
    const options = [`--shards=${count}`, `--data-dir=${restored.directory}`];
    expect(await runKiwi('restore', directory, ...options)).toMatchObject({ code: 0 });
    const client = await launch(restored);
    expect(await run(client, `XREAD STREAMS __feed__:f ${lastId}`)).toEqual(error(/^TRIMMED/));
    await run(client, 'MSET k1 v k2 v k3 v k4 v');
    expect((await changesOf(client)).sort()).toEqual(['set k1', 'set k2', 'set k3', 'set k4']);
    for (const stream of streamsOf(count)) {
      const read = `XREADGROUP GROUP g c STREAMS ${stream} >`;
      expect(await run(client, read)).toEqual(error(/^TRIMMED/));
      await run(client, `XGROUP SETID ${stream} g 0`);
      expect(await run(client, read)).toEqual([[stream, expect.anything()]]);
    }
    await restored.kill();
  });

  needs(it, 'redis-server-7.2')(
    'is not in a Redis replica, and records a followed Redis',
    async () => {
      const server = await OracleServer.start({ 'repl-diskless-sync-delay': '0' });
      try {
        const redis = await connections.open(server.port);
        await run(redis, `REPLICAOF 127.0.0.1 ${cluster.node(0).port}`);
        await waitUntil('the copy', async () => (await redis('DBSIZE')) === 299);
        await run(kiwi, `XREADGROUP GROUP g c STREAMS ${streamsOf(shards)[0]} >`);
        await run(kiwi, 'SET k1 last');
        await waitUntil('the write', async () => (await run(redis, 'GET k1')) === 'last');
        expect(await run(redis, 'INFO keyspace')).toMatch(/^# Keyspace\s+db0:keys=299,\S+\s+$/);
        expect(await run(redis, 'INFO stats')).toContain('unexpected_error_replies:0');

        await redis.pipeline(['REPLICAOF', 'NO', 'ONE'], ['FLUSHALL'], ['SET', 'k1', 'v']);
        const { position } = await infoOf(kiwi);
        await run(kiwi, `REPLICAOF 127.0.0.1 ${server.port}`);
        const hasRecord = (line: string) => async () =>
          (await changesOf(kiwi, position)).includes(line);
        await waitUntil('the copied key', hasRecord('set k1'));
        await run(redis, 'SET k2 v');
        await waitUntil('the followed write', hasRecord('set k2'));
        const changes = await changesOf(kiwi, position);
        expect([changes[0], ...changes.filter((one) => one !== 'reset')]).toEqual([
          'reset',
          'set k1',
          'set k2',
        ]);
        const read = await run(kiwi, `XREADGROUP GROUP g c STREAMS ${streamsOf(shards)[0]} >`);
        expect(JSON.stringify(read)).toContain('reset');
      } finally {
        await server.stop();
      }
    },
  );
});

it('a member gets the records and groups in a snapshot, and goes on writing them', async () => {
  const flags = ['--checkpoint-log-bytes=20000', '--checkpoint-trailing-bytes=2000'];
  const cluster = await KiwiCluster.prepared(3, [...patientFlags, ...flags]);
  await launch(cluster);
  const [late, other] = (await cluster.followers()) as [KiwiProcess, KiwiProcess];
  await late.kill();
  const kiwi = await connections.open(other.port);
  await kiwi.pipeline(['FEED', 'CREATE', 'f'], 'XGROUP CREATE __feed__:f g 0'.split(' '));
  const { commit_index: missed } = await other.status();
  await waitUntil('the log is compacted', async () => {
    await kiwi('SET', 'k', 'v'.repeat(4000));
    const metrics = await (
      await fetch(`http://127.0.0.1:${(await cluster.leader()).port}/metrics`)
    ).text();
    return Number(/^kiwi_log_first_index\S* (\d+)/m.exec(metrics)?.[1]) > missed;
  });
  await late.start();
  await waitUntil('the snapshot', () => late.output.includes('checkpoint_installed'));
  const returned = await connections.open(late.port);
  await run(returned, 'DEL k');
  const entries = await entriesOf(kiwi);
  expect(await run(returned, 'XREADGROUP GROUP g c STREAMS __feed__:f >')).toEqual([
    ['__feed__:f', entries],
  ]);
});
