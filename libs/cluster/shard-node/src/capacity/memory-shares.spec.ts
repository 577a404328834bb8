import { sumOf } from '@kiwi/kernel';
import { describe, expect, it } from '@jest/globals';
import { ManualClock, SeededRandom } from '@kiwi/kernel/testing';
import { allSlots, SlotTable, tableOf } from '@kiwi/sharding';
import { foundedMap } from '../testing/virtual-machines.ts';
import { MachineMemory } from './machine-memory.ts';
import type { MemoryClaims } from './machine-memory.ts';
import { memoryShares } from './memory-shares.ts';

const claim = (usedBytes: number, slots: number, wantedBytes = 0) => ({
  usedBytes,
  dataBytes: usedBytes,
  wantedBytes,
  slots,
});
const sharesOf = (...claims: ReturnType<typeof claim>[]) =>
  memoryShares(3200, claims).map(({ bytes }) => Math.round(bytes));

describe('the shares of a machine', () => {
  it('leave a shard with all data nearly everything', () => {
    expect(sharesOf(claim(2000, 16_384), claim(0, 0), claim(0, 0), claim(0, 0))).toEqual([
      3151, 16, 16, 16,
    ]);
  });

  it('let a shard with pinned databases keep more than its slots give it', () => {
    expect(sharesOf(claim(2500, 8192), claim(200, 8192))).toEqual([2700, 500]);
  });

  it('make room for what is about to arrive, if that is free', () => {
    expect(sharesOf(claim(2000, 16_384), claim(0, 256, 1000))[1]).toBeGreaterThanOrEqual(1000);
    expect(sharesOf(claim(2000, 16_384), claim(0, 256, 1300))[0]).toBeGreaterThan(3000);
  });

  it('become fair in a cache that is always full', () => {
    let used = [3200, 0];
    for (let round = 0; round < 60; round++)
      used = sharesOf(...used.map((bytes) => claim(bytes, 8192)));
    expect(used).toEqual([1600, 1600]);
  });

  it('never exceed it, and take nothing from a shard below its fair share', () => {
    const random = new SeededRandom(1);
    for (let round = 0; round < 2000; round++) {
      const claims = Array.from({ length: 1 + random.below(6) }, (_, i) =>
        i > 0 && random.below(3) === 0
          ? claim(random.below(50), 0)
          : claim(random.below(1500), 1 + random.below(5000), random.below(2) * random.below(900)),
      );
      const shares = memoryShares(3200, claims);
      expect(sumOf(shares.map(({ bytes }) => bytes))).toBeLessThan(3200.001);
      for (const [i, { bytes, fairBytes }] of shares.entries()) {
        expect(bytes + 0.001).toBeGreaterThan(Math.min(fairBytes, claims[i]?.usedBytes ?? 0));
      }
    }
  });
});

describe('the memory of a process', () => {
  /** Shard 0 has all slots, and the groups of two more are founded. */
  const grown = { ...foundedMap, foundingCount: 1 };

  function machineWith(map: typeof foundedMap, used: (number | null)[], table = tableOf(map)) {
    const clock = new ManualClock();
    const leads = used.map(() => true);
    const processes = used.map((_, index) => {
      const usage = () => (used[index] === null ? null : claim(used[index] as number, 0));
      const member = { usage, isLeader: () => leads[index] === true };
      return new MachineMemory({ index, machine: 1, processCount: 3, map, table }, clock, member);
    });
    let claims: MemoryClaims = [];
    const exchange = () => {
      for (let ping = 0; ping < 2; ping++) claims = processes.map((one) => one.exchange(claims));
      return processes.map((one) => Math.round(one.capacityOf(3000)));
    };
    return {
      clock,
      leads,
      processes,
      exchange,
      budgets: () => processes.map((one) => Math.round(one.budgetOf(960))),
    };
  }

  it('is an equal share in a cluster that is as it was founded', () => {
    const { exchange, budgets } = machineWith(foundedMap, [900, 0, 0]);
    expect([exchange(), budgets()]).toEqual([
      [1000, 1000, 1000],
      [320, 320, 320],
    ]);
  });

  it('is whole for a node that has only got more processes', () => {
    const { exchange, budgets } = machineWith(
      { ...foundedMap, shards: foundedMap.shards.slice(0, 1) },
      [900, 0, 0],
    );
    expect([exchange()[0], budgets()[0]]).toEqual([3000, 960]);
  });

  it('follows the data once further groups are founded, even before any claim is known', () => {
    const { processes, exchange, budgets } = machineWith(grown, [2000, 0, 0]);
    expect([processes[0]?.capacityOf(3000), budgets()]).toEqual([3000, [920, 20, 20]]);
    expect(exchange()).toEqual([2973, 14, 14]);
  });

  it('grows for keys that are announced, until they are overdue', async () => {
    const table = SlotTable.founding(1).with(0, {
      epoch: 1,
      slots: allSlots,
      frozen: [],
      count: 3,
      pinned: [],
    });
    const { clock, processes, exchange } = machineWith(grown, [2000, 0, 0], table);
    processes[1]?.expect(600);
    expect(exchange()[1]).toBeGreaterThan(600);
    await clock.advance(11_000);
    expect(exchange()[1]).toBe(14);
  });

  it('neither cuts a shard nor gives it the memory of one that is still loading', () => {
    const table = tableOf(foundedMap).with(1, {
      epoch: 1,
      slots: [],
      frozen: [],
      count: 3,
      pinned: [],
    });
    expect(machineWith(foundedMap, [2000, null, 10], table).exchange()).toEqual([2094, 3000, 1000]);
  });

  it('lets a follower use all that is free', () => {
    const { leads, exchange } = machineWith(grown, [2000, 0, 0]);
    leads[1] = false;
    expect(exchange()[1]).toBe(906);
  });
});
