import { afterEach, describe, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { plainReply } from '@kiwi/resp-protocol/testing';
import { parseSlots, SlotTable } from '@kiwi/sharding';
import type { ClusterMap } from '@kiwi/sharding';
import { MemoryShards } from '../testing/memory-shards.ts';

const cleanUps: (() => Promise<unknown>)[] = [];
afterEach(async () => {
  for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
});

/** The first of two processes, and a client. */
async function start() {
  const shards = await MemoryShards.start(2);
  const server = shards.server(0);
  const client = await server.connect();
  cleanUps.push(
    () => shards.stop(),
    () => client.close(),
  );
  const ask = async (words: string) => plainReply(await client.command(...words.split(' ')));
  return { shards, context: server.redis.context, ask };
}

/** @param claims the slots of each shard, in a cluster that was founded with one */
async function startWith(groups: number, count: number, ...claims: string[]) {
  const { context, ask } = await start();
  const address = { host: 'm1', port: 7379, clientHost: 'm1', clientPort: 7379 };
  const machines = [{ id: 1, ...address, zone: '', isLeaving: false, version: 1 }];
  const members = [{ id: 1, isVoter: true, health: 'steady' as const }];
  const record = { term: 1, version: 1, leader: 1, members, removed: [] };
  const map: ClusterMap = {
    clusterId: '',
    replicas: 1,
    machines,
    shards: Array<typeof record>(groups).fill(record),
  };
  const table = claims.reduce((known, text, shard) => {
    const slots = parseSlots(text) ?? [];
    return known.with(shard, { epoch: 1, slots, frozen: [], count, pinned: [] });
  }, SlotTable.founding(1));
  Object.defineProperties(context.shards, { map: { value: map }, table: { value: table } });
  const ranges = async () =>
    ((await ask('CLUSTER SLOTS')) as [number, number, unknown[]][]).map(([first, last, leader]) => [
      first,
      last,
      leader[1],
    ]);
  return { ask, ranges };
}

describe('the map for cluster clients', () => {
  it('has several ranges for a shard, and shards without slots', async () => {
    const { ask, ranges } = await startWith(4, 3, '0-99,101-199', '100,200-16383');
    expect(await ranges()).toEqual([
      [0, 99, 7379],
      [100, 100, 7380],
      [101, 199, 7379],
      [200, 16383, 7380],
    ]);
    const shards = (await ask('CLUSTER SHARDS')) as unknown[][];
    expect(shards.map((shard) => shard[1])).toEqual([
      [0, 99, 101, 199],
      [100, 100, 200, 16383],
      [],
    ]);
    const lines = String(await ask('CLUSTER NODES'))
      .trimEnd()
      .split('\n');
    expect(lines.map((line) => line.split('connected')[1])).toEqual([
      ' 0-99 101-199',
      ' 100 200-16383',
      '',
    ]);
    expect(await ask('CLUSTER INFO')).toMatch(/state:ok[^]*known_nodes:3\r\ncluster_size:2/);
  });

  it('has no hole between two owners, or for an owner whose members are not known yet', async () => {
    const { ranges } = await startWith(2, 3, '0-99', '300-16383', '200-299');
    expect(await ranges()).toEqual([
      [0, 299, 7379],
      [300, 16383, 7380],
    ]);
  });
});

describe('the figures of slots', () => {
  it('cover the slots of the shard, with the time of their commands', async () => {
    const { shards, ask } = await start();
    const key = shards.keyOf(0);
    await ask(`MSET ${key} 1 ${shards.keyOf(1)} 1`);
    await ask(`SETRANGE ${key} 1000000 x`);
    expect(await ask('CLUSTER SLOT-STATS SLOTSRANGE 8190 9000')).toHaveLength(2);
    const busiest = async () =>
      ((await ask('CLUSTER SLOT-STATS ORDERBY cpu-usec')) as [number][])[0]?.[0];
    expect(await busiest()).toBe(keySlot(key));
    await ask('CONFIG RESETSTAT');
    expect(await busiest()).toBe(0);
  });

  it('leave out keys that are hidden because they move', async () => {
    const { shards, context, ask } = await start();
    const slot = keySlot(shards.keyOf(0));
    await ask(`SET ${shards.keyOf(0)} 1`);
    expect(await ask(`CLUSTER COUNTKEYSINSLOT ${slot}`)).toBe(1);
    context.keyspace.moving.shownSlots = (one) => one !== slot;
    expect(await ask(`CLUSTER COUNTKEYSINSLOT ${slot}`)).toBe(0);
    expect(await ask(`CLUSTER GETKEYSINSLOT ${slot} 9`)).toEqual([]);
  });
});
