import { describe, expect, it } from '@jest/globals';
import type { MemberCapacity } from './member-capacity.ts';
import { foundedMap, VirtualMachines } from '../testing/virtual-machines.ts';
import { forecastCapacity } from './capacity-forecast.ts';
import { ShardCapacity } from './shard-capacity.ts';

const roomy: MemberCapacity = {
  shareBytes: 1000,
  processBytes: 1000,
  machineBytes: 1000,
  heapBytes: 1000,
  allowedBytes: null,
  diskBytes: 2000,
  dataBytes: 800,
  heapDataBytes: 0,
  isOnDisk: false,
  evicts: false,
  hasFairShare: false,
  headroomBytes: 1,
  footprint: { baseBytes: 0, keyBytes: 0, residentBytes: 0, heapBytes: 0 },
};

/** Machine 1 asks. Machine 2 has the given room, and machine 3 is down unless it has one too. */
function clusterWith(
  second: Partial<MemberCapacity>,
  third: MemberCapacity | null = roomy,
  map = foundedMap,
) {
  const machines = new VirtualMachines();
  const capacity = new ShardCapacity(0, machines.start(1, map), machines.clock, () => roomy);
  machines.hosts.set('127.0.0.1', () => roomy);
  machines.hosts.set('m2', () => ({ ...roomy, ...second }));
  if (third !== null) machines.hosts.set('m3', () => third);
  const settled = async <T>(result: Promise<T>, ms: number) => {
    await machines.time.advance(ms);
    return result;
  };
  return {
    machines,
    refusalOf: (bytes: number, ms = 10) => settled(capacity.refusalOf(bytes), ms),
    forecast: (...transfers: [from: number, to: number, bytes: number][]) =>
      settled(capacity.forecast(transfers.map(([from, to, bytes]) => ({ from, to, bytes }))), 4000),
  };
}

describe('the room for a move', () => {
  it.each([
    [{ shareBytes: 99 }, '99B left of memory, and needs 100B'],
    [{ heapBytes: 99 }, '99B left on its JavaScript heap'],
    [{ allowedBytes: 99, isOnDisk: true }, '99B left below maxmemory'],
    [{ diskBytes: 199, evicts: true }, '199B left on its disk, and needs 200B'],
    [{ shareBytes: 0, evicts: true }, '0B left of memory'],
    [{ allowedBytes: 0, evicts: true, dataBytes: 99 }, '0B left below maxmemory'],
  ])('is missing if one member has %j', async (capacity, reason) => {
    expect(await clusterWith(capacity).refusalOf(100)).toContain(
      `Shard 0 on machine 2 has ${reason}`,
    );
  });

  it.each([
    { shareBytes: 0, heapBytes: 0, isOnDisk: true },
    { allowedBytes: 0, evicts: true },
    { shareBytes: 0, evicts: true, hasFairShare: true },
  ])('is made by a member with %j', async (capacity) => {
    expect(await clusterWith(capacity).refusalOf(100)).toBeNull();
  });

  it('is measured again only when the last answers are used up or old', async () => {
    const { machines, refusalOf } = clusterWith({ shareBytes: 250 });
    const calls: number[] = [];
    for (const ms of [10, 10, 1500, 10]) {
      await refusalOf(100, ms);
      calls.push(machines.calls.length);
    }
    expect(calls).toEqual([2, 2, 4, 6]);
  });

  it('does not depend on a member that is down', async () => {
    expect(await clusterWith({}, null).refusalOf(100, 600)).toBeNull();
  });
});

describe('the forecast of room', () => {
  it.each([
    [{ machineBytes: 0, headroomBytes: 900 }, '0B left of memory, and needs 900B'],
    [{ machineBytes: 29, headroomBytes: 30 }, '29B left of memory, and needs 30B'],
    [{ machineBytes: 0 }, '0B left of memory'],
  ])('refuses moves within a full machine with %j', async (capacity, reason) => {
    const { obstacles } = await clusterWith(capacity).forecast([0, 1, 400]);
    expect(obstacles).toEqual([expect.stringContaining(`Machine 2 has ${reason}`)]);
  });

  it('needs only headroom and the logs of new shards for keys that stay on their machine', async () => {
    const { forecast } = clusterWith({ machineBytes: 430, headroomBytes: 30 });
    expect(await forecast([0, 1, 400], [0, 3, 400])).toEqual({
      obstacles: [],
      evictions: [],
      unanswered: [],
    });
  });

  it('adds up what a shard gets, and tells evictions from obstacles', async () => {
    const cache = { ...roomy, allowedBytes: 700, evicts: true };
    const { obstacles, evictions } = await clusterWith({ allowedBytes: 700 }, cache).forecast(
      [1, 0, 400],
      [2, 0, 400],
    );
    expect(obstacles).toEqual([
      expect.stringContaining('Shard 0 on machine 2 has 700B left below maxmemory, and needs 800B'),
    ]);
    expect(evictions).toEqual([expect.stringContaining('Shard 0 on machine 3')]);
  });

  it('needs disk for the keys that arrive, and for the room that their shard keeps', async () => {
    const obstaclesWith = async (diskBytes: number) =>
      (await clusterWith({ diskBytes }).forecast([0, 1, 400])).obstacles;
    expect(await obstaclesWith(599)).toEqual([expect.stringContaining('disk, and needs 600B')]);
    expect(await obstaclesWith(600)).toEqual([]);
  });

  it('goes by the shard that has least to spare on the disk of a machine', async () => {
    const ask = async (machine: number, shard: number) =>
      machine === 2 && shard === 0 ? { ...roomy, diskBytes: 0 } : roomy;
    const { obstacles } = await forecastCapacity(foundedMap, [{ from: 0, to: 1, bytes: 400 }], ask);
    expect(obstacles).toEqual([expect.stringContaining('Machine 2 has 0B left on its disk')]);
  });

  it('names a machine that cannot hold what comes from others, and those that are silent', async () => {
    const without = (record: (typeof foundedMap.shards)[number]) => ({
      ...record,
      members: record.members.filter(({ id }) => id !== 2),
    });
    const map = {
      ...foundedMap,
      shards: foundedMap.shards.map((one, i) => (i === 1 ? without(one) : one)),
    };
    const { obstacles, unanswered } = await clusterWith(
      { machineBytes: 9, diskBytes: 9 },
      null,
      map,
    ).forecast([1, 0, 400]);
    expect(obstacles.map((text) => text.split(',')[0])).toEqual([
      'Machine 2 has 9B left of memory',
      'Machine 2 has 9B left on its disk',
    ]);
    expect(unanswered).toEqual(['shard 0 on machine 3', 'shard 1 on machine 3']);
  });
});
