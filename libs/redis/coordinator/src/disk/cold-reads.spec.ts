import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { DiskCluster } from '../testing/disk-cluster.ts';
import type { SlowRuns } from '../testing/disk-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';
import type { TestClient } from '../testing/test-client.ts';

const keys = Array.from({ length: 400 }, (_, i) => `key${i}`);
const bulk = (text: string) => `$${text.length}\r\n${text}\r\n`;
const fields = keys.flatMap((key) => [key, key.repeat(10)]);

describe('a read of keys that are only on disk', () => {
  let disks: DiskCluster;
  let runs: SlowRuns;
  let client: TestClient;
  let other: TestClient;

  beforeEach(async () => {
    disks = await DiskCluster.start(3, { requestTimeoutMs: 1_000 });
    await disks.store([...keys.map((key) => ['SET', key, key]), ['HSET', 'large', ...fields]]);
    runs = disks.runsOf(disks.leader);
    client = disks.cluster.client(disks.leader);
    other = disks.cluster.client(disks.leader);
  });

  afterEach(() => disks.stop());

  it('holds up only its own client, whose replies keep their order', async () => {
    await other.run('GET', 'key0');
    runs.isHeld = true;
    client.submit('GET', 'key1');
    await disks.cluster.sleep(0);
    client.submit('GET', 'key0');
    client.submit('PONG');
    expect(await other.run('GET', 'key0')).toBe(bulk('key0'));
    expect(await other.run('SET', 'key0', 'new')).toBe('+OK\r\n');
    expect(client.output).toBe('');
    runs.isHeld = false;
    expect(await client.answers()).toBe(`${bulk('key1')}${bulk('new')}+PONG\r\n`);
    expect(runs.blockingReads).toBe(0);
  });

  it('does not wait while the disk is quick, except for a large value', async () => {
    const long = 'x'.repeat(20_000);
    await disks.store([['SET', 'long', long]]);
    runs.isQuick = runs.isHeld = true;
    const { statistics } = disks.leader.keyspace.disk ?? {};
    const hits = statistics?.hits;
    const loadedKeys = statistics?.loadedKeys ?? NaN;
    expect(await client.run('GET', 'key1')).toBe(bulk('key1'));
    expect(statistics).toMatchObject({ hits, loadedKeys: loadedKeys + 1 });
    client.submit('GET', 'long');
    await disks.cluster.sleep(10);
    expect(client.output).toBe('');
    runs.isHeld = false;
    expect(await client.answers()).toBe(bulk(long));
    expect(runs.blockingReads).toBe(0);
  });

  it('never blocks for a long pipeline', async () => {
    for (const key of keys) client.submit('GET', key);
    expect(await client.answers()).toBe(keys.map(bulk).join(''));
    expect(runs.blockingReads).toBe(0);
  });

  it.each([
    ['MGET', ...keys.slice(0, 50)],
    ['SCAN', '0', 'COUNT', '100'],
    ['HGETALL', 'large'],
    ['GET', 'absent'],
  ])('gives the reply of hot keys without blocking: %s', async (...args) => {
    const cold = await client.run(...args);
    expect(runs.blockingReads).toBe(0);
    expect(cold).toMatch(/^[*$]/);
    expect(await client.run(...args)).toBe(cold);
  });

  it('does not block in a transaction, or when it may be stale', async () => {
    expect(await client.exec(null, ['GET', 'key1'], ['STRLEN', 'key300'])).toBe(
      `*2\r\n${bulk('key1')}:6\r\n`,
    );
    expect(await client.recent(10_000, 'GET', 'key200')).toBe(bulk('key200'));
    expect(runs.blockingReads).toBe(0);
  });

  it('reads only one leaf of a long list', async () => {
    await disks.store(keys.slice(0, 20).map(() => ['RPUSH', 'list', ...fields]));
    expect(await client.run('LINDEX', 'list', '8000')).toBe(bulk('key0'));
    expect(runs.blockingReads).toBeLessThanOrEqual(2);
    expect(runs.reads).toBeLessThan(10);
  });

  it('counts each key once', async () => {
    const { lookups } = disks.leader.keyspace;
    await client.run('MGET', 'absent', 'key1', 'key2');
    expect([lookups.hits, lookups.misses]).toEqual([2, 1]);
  });

  it('runs before a later write of its client', async () => {
    client.submit('GET', 'key1');
    client.submit('SET', 'key1', 'new');
    client.submit('GET', 'key1');
    expect(await client.answers()).toBe(`${bulk('key1')}+OK\r\n${bulk('new')}`);
  });

  it('is answered before the error of a later read that timed out', async () => {
    runs.isHeld = true;
    client.submit('GET', 'key1');
    await disks.cluster.until(() => runs.reads > 0);
    disks.cluster.cutAllLinks();
    client.submit('GET', 'key2');
    other.submit('GET', 'key2');
    expect(await other.answers()).toMatch(/^-CLUSTERDOWN/);
    runs.isHeld = false;
    expect(await client.answers()).toMatch(/^\$4\r\nkey1\r\n-CLUSTERDOWN/);
  });

  it('does not show a key that had expired when it began', async () => {
    await disks.store([['SET', 'brief', 'x', 'PX', '250']]);
    await disks.cluster.sleep(250);
    expect(await client.run('GET', 'brief')).toBe('$-1\r\n');
  });
});

describe('the comparison of members whose data are on disk', () => {
  it('loads no small key, counts no access, and finds no difference', async () => {
    const disks = await DiskCluster.start(3, {}, { digestIntervalMs: 100 });
    await disks.store([
      ...keys.flatMap((key) => [
        ['SET', key, key, 'EX', '1000'],
        ['HSET', `h${key}`, 'field', key],
      ]),
      ['HSET', 'large', ...fields],
    ]);
    const { keyspace, coordinator } = disks.followers[0] as MemoryNode;
    await disks.cluster.client(disks.leader).run('MGET', ...keys);
    const before = { ...keyspace.disk?.statistics };
    const { rounds } = coordinator.comparison;
    await disks.cluster.until(() => coordinator.comparison.rounds > rounds + 1);
    expect(coordinator.comparison.differences).toEqual([]);
    expect({ ...keyspace.disk?.statistics }).toEqual(before);
    expect(keys.filter((key) => keyspace.databases[0]?.isInMemory(key))).toEqual([]);
    await disks.stop();
  });
});
