import { describe, expect, it } from '@jest/globals';
import { mebibyte, noSettings } from './limits.ts';
import type { MemorySettings } from './limits.ts';
import { MemoryGuard } from './memory-guard.ts';
import type { MemoryHost } from './memory-host.ts';

const oom = "OOM command not allowed when used memory > 'maxmemory'.";
const cache = { maxmemoryPolicy: 'allkeys-lru' } as const;

/** Three members of 128 MiB hold 100 MiB. Member 1 leads. */
function start(settings: Partial<MemorySettings> = {}) {
  const bytes = 100 * mebibyte;
  const feeds = { bytes: 0, contentBytes: 0, roomBytes: Infinity, list: [] };
  const data = { heapBytes: 0, memoryBytes: bytes, contentBytes: bytes, disk: null, feeds };
  const sample = 'found' as ReturnType<MemoryHost['evict']>;
  const world = { nowMs: 0, voters: ['1', '2', '3'], sample, hasExpiryBacklog: false };
  const steps: string[] = [];
  const guards = new Map<string, MemoryGuard>();
  for (const node of world.voters) {
    const guard = new MemoryGuard({
      node,
      data,
      now: () => world.nowMs,
      leader: () => '1',
      otherVoters: () => world.voters.filter((id) => id !== node),
      isFollowing: () => false,
      send(report) {
        for (const [id, other] of guards) if (id !== node) other.received(node, report);
        return true;
      },
      hasExpiryBacklog: () => world.hasExpiryBacklog,
      canTrimFeeds: () => feeds.bytes > 0,
      setFeedCapacity: () => steps.push('trim'),
      followPolicy: () => undefined,
      evict(excess) {
        if (world.sample === 'found') steps.push(`evict ${excess / mebibyte}`);
        return world.sample;
      },
    });
    guards.set(node, guard);
    const capacity = { heapBytes: Infinity, totalBytes: 128 * mebibyte };
    guard.limit({ ...noSettings, ...settings }, capacity, (limitBytes) => {
      const { output } = guard.ledger.accounts;
      if (output.bytes <= limitBytes) return output;
      steps.push(`disconnect ${(output.bytes - limitBytes) / mebibyte}`);
      output.measureWith(() => 0);
      return output;
    });
  }
  const member = (id: string) => guards.get(id) as MemoryGuard;
  const use = (id: string, name: 'output' | 'indexes', mebibytes: number) =>
    member(id).ledger.accounts[name].measureWith(() => mebibytes * mebibyte);
  /** Lets time pass, and returns the distinct refusals of the members. */
  const pass = (ms = 500) => {
    world.nowMs += ms;
    for (const guard of [...guards.values()].reverse()) guard.refresh();
    return [...new Set(Array.from(guards.values(), ({ refusal }) => refusal))];
  };
  return { data, world, feeds, steps, guards, member, use, pass };
}

describe.each(['1', '2'])('pressure on member %s', (id) => {
  it.each([{}, cache])('from unread output only disconnects, with %j', (settings) => {
    const { use, pass, steps } = start(settings);
    use(id, 'output', 500);
    expect([pass(), steps]).toEqual([[null], ['disconnect 468']]);
  });

  it('evicts nothing while expired keys are being deleted', () => {
    const { use, pass, steps, world, member } = start(cache);
    world.hasExpiryBacklog = true;
    use(id, 'indexes', 40);
    expect([pass(), steps, member('3').isOverloaded]).toEqual([[null], [], true]);
    world.hasExpiryBacklog = false;
    expect([pass(), steps]).toEqual([[null], ['evict 12']]);
  });

  it('leaves the readers of a full cache alone', () => {
    const { use, pass, steps } = start(cache);
    use(id, 'indexes', 28);
    use(id, 'output', 8);
    expect([pass(), steps]).toEqual([[null], []]);
  });

  it('disconnects, then trims, and then evicts', () => {
    const { use, pass, steps, feeds } = start(cache);
    feeds.bytes = feeds.contentBytes = 20 * mebibyte;
    use(id, 'indexes', 30);
    use(id, 'output', 10);
    expect([pass(), steps]).toEqual([[null], ['disconnect 4', 'trim']]);
    feeds.bytes = feeds.contentBytes = 0;
    expect([pass(), steps.slice(2)]).toEqual([[null], ['evict 2']]);
  });

  it('slows writers down while a key may still be found', () => {
    const { use, pass, world, member } = start(cache);
    use(id, 'indexes', 30);
    world.sample = 'searching';
    expect([pass(), member('3').isOverloaded]).toEqual([[null], true]);
    world.sample = 'none';
    expect(pass()).toEqual([expect.stringContaining(oom)]);
  });

  it('slows writers down while a checkpoint holds on to evicted values', () => {
    const { pass, member, data, steps } = start(cache);
    const own = { ...data, pinnedBytes: 40 * mebibyte };
    Object.assign(member(id).ledger, { data: own });
    expect([pass(), member('3').isOverloaded, steps]).toEqual([[null], true, []]);
    own.pinnedBytes = 0;
    expect([pass(), member('3').isOverloaded]).toEqual([[null], false]);
  });

  it('is named by all members, with what fills it', () => {
    const { use, pass } = start();
    use(id, 'indexes', 30);
    const cause = `Member ${id} is out of memory: data 100 MiB, search indexes 30 MiB, of 128 MiB.`;
    expect(pass()).toEqual([`${oom} ${cause}`]);
    use(id, 'indexes', 0);
    expect(pass()).toEqual([null]);
  });
});

it('only a single node at its `maxmemory` answers exactly as Redis does', () => {
  const { pass, world } = start({ maxmemoryBytes: 99 * mebibyte });
  expect(pass()).toEqual([`${oom} Member 1 is out of maxmemory: data 100 MiB, of 99 MiB.`]);
  world.voters = ['1'];
  expect(pass()).toEqual([oom]);
});

it.each([{}, cache])('a full learner holds nobody back, with %j', (settings) => {
  const { use, pass, world, steps, member } = start(settings);
  world.voters = ['1', '2'];
  use('3', 'indexes', 100);
  expect([pass(), steps]).toEqual([[null], []]);
  expect(member('1').members.get('3')?.capacity?.totalBytes).toBe(28 * mebibyte);
});

it('a full member that falls silent stops holding the others back', () => {
  const { use, pass, guards } = start();
  use('3', 'indexes', 100);
  pass();
  guards.delete('3');
  expect([pass(3000), pass(1)]).toEqual([[expect.stringContaining('Member 3')], [null]]);
});

it('a cache whose eviction lags still takes transactions', () => {
  const refusals = [cache, {}].map((settings) => {
    const { data, member } = start(settings);
    const { ledger } = member('2');
    ledger.capacity = { heapBytes: 90 * mebibyte, totalBytes: Infinity };
    data.heapBytes = 100 * mebibyte;
    return ledger.accounts.transactions.refusalOf(5 * mebibyte);
  });
  expect(refusals).toEqual([null, expect.stringMatching(/^OOM .* open transactions/)]);
});

it('a cache takes any value that fits once the other keys are evicted', () => {
  expect(
    start()
      .member('2')
      .refusalOf(29 * mebibyte),
  ).toContain('Member 2 is out of memory');
  expect(
    start(cache)
      .member('2')
      .refusalOf(128 * mebibyte),
  ).toBeNull();
  expect(
    start(cache)
      .member('2')
      .refusalOf(129 * mebibyte),
  ).toContain(oom);
});
