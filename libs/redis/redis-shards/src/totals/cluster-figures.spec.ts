import { expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { MemoryProcess } from '@kiwi/rpc/testing';
import { ClusterFigures } from './cluster-figures.ts';
import type { ProcessFigures } from './cluster-figures.ts';
import { readFigures } from './statistics-topics.ts';

/** The machines 2 and 3 answer after their delay, with the time at which they were asked. */
function setUp(health: 'steady' | 'down' = 'steady') {
  const clock = new ManualClock();
  const cluster = { delaysMs: [0, 0, 5, 5], questions: 0 };
  const members = [{ id: 3, isVoter: true, health }];
  const shards = [{ term: 1, version: 1, leader: null, members, removed: [] }];
  const processes: MemoryProcess[] = [];
  const peers = new MemoryProcess({ machine: 1, shard: 0 }, processes);
  for (const machine of [2, 3]) {
    new MemoryProcess({ machine, shard: 0 }, processes).serve(readFigures, async () => {
      cluster.questions++;
      const fields = [['asked', String(clock.now())]] as const;
      await clock.sleep(cluster.delaysMs[machine] ?? 0);
      return fields;
    });
  }
  const map = { clusterId: '', replicas: 3, machines: [], shards };
  const figures = new ClusterFigures({ map, peers }, clock);
  const timed = async (round: Promise<readonly ProcessFigures[]>) => {
    const startedMs = clock.now();
    const result = round.then((all) => ({
      ms: clock.now() - startedMs,
      missing: all.filter((one) => one.figures === null).map(({ machine }) => machine),
    }));
    await clock.advance(1_000);
    return result;
  };
  return { clock, cluster, figures, timed };
}

it('serves a crowd with one round for a second', async () => {
  const { clock, cluster, figures } = setUp();
  for (let i = 0; i < 100; i++) {
    void figures.recent();
    await clock.advance(10);
  }
  expect(cluster.questions).toBe(2);
  await clock.advance(10);
  void figures.recent();
  await clock.advance(10);
  expect(cluster.questions).toBe(4);
});

it('answers fresh requests from one round that begins after them', async () => {
  const { clock, cluster, figures } = setUp();
  const startedMs = clock.now();
  void figures.fresh();
  await clock.advance(1);
  const rounds = [figures.fresh(), figures.fresh()];
  await clock.advance(20);
  for (const [first] of await Promise.all(rounds)) {
    expect(Number(first?.figures?.get('asked'))).toBeGreaterThan(startedMs);
  }
  expect(cluster.questions).toBe(4);
});

it('waits long for a silent process only once, and notices its return over a slow link', async () => {
  const { cluster, figures, timed } = setUp();
  cluster.delaysMs[3] = 1e9;
  expect(await timed(figures.fresh())).toEqual({ ms: 1_000, missing: [3] });
  expect(await timed(figures.fresh())).toEqual({ ms: 50, missing: [3] });
  cluster.delaysMs[3] = 200;
  expect(await timed(figures.fresh())).toEqual({ ms: 50, missing: [3] });
  expect(await timed(figures.fresh())).toEqual({ ms: 200, missing: [] });
});

it('does not wait for a member that its leader reports as down', async () => {
  const { cluster, figures, timed } = setUp('down');
  cluster.delaysMs[3] = 1e9;
  expect(await timed(figures.fresh())).toEqual({ ms: 50, missing: [3] });
});
