import { describe, expect, it } from '@jest/globals';
import { keySlot } from '@kiwi/keyspace';
import { shardOfSlot } from '@kiwi/sharding';
import { replyOf } from '../clients/call.ts';
import type { Call } from '../clients/call.ts';
import { SimulatedClient } from '../clients/simulated-client.ts';
import type { SimulatedProcess } from '../machines/simulated-process.ts';
import type { Stage } from '../stage/stage.ts';
import { runScenario } from './run-scenario.ts';

const jobs = ['a', 'b', 'c', 'd', 'e'];
/** It lies in shard 0, also if there are two. */
const queue = ['q1', 'q2', 'q3'].find((key) => shardOfSlot(keySlot(key), 2) === 0) as string;

const frequentCheckpoints = { 'checkpoint-log-bytes': 65_536, 'checkpoint-trailing-bytes': 0 };

const clientOf = (stage: Stage, { address }: SimulatedProcess) =>
  new SimulatedClient(stage, `client of ${address}`, { address });

function cutOff(stage: Stage, { machine: { host } }: SimulatedProcess): () => void {
  const affects = (from: string, to: string) =>
    [from, to].includes(host) && [from, to].every((one) => one.startsWith('10.0.0.'));
  return stage.network.links.impair({ affects, isCut: true });
}

/** Each returns what ends the fault. */
const faults: Record<string, (stage: Stage, process: SimulatedProcess) => () => void> = {
  killed: (_stage, { loop }) => (loop.end(), () => undefined),
  paused: (_stage, { loop }) => (loop.pause(), () => loop.resume()),
  'cut off': cutOff,
};

interface Place {
  readonly shards: number;
  readonly machines: number;
  pick(stage: Stage): SimulatedProcess | undefined;
}

const hasQueue = ({ server, shard }: SimulatedProcess) =>
  shard === 0 && server?.components.redis.context.shards?.isServing !== false;
const isFollower = (process: SimulatedProcess) =>
  hasQueue(process) && process.server?.components.raft.role === 'follower';

const places: Record<string, Place> = {
  leader: { shards: 1, machines: 3, pick: ({ cluster }) => cluster.leaderOf(0) ?? undefined },
  follower: { shards: 1, machines: 3, pick: ({ cluster }) => cluster.processes.find(isFollower) },
  'process of another shard': {
    shards: 2,
    machines: 3,
    pick: ({ cluster }) => cluster.processes.find(({ shard }) => shard === 1),
  },
  forwarder: {
    shards: 2,
    machines: 4,
    pick: ({ cluster }) => cluster.processes.find((one) => one.shard === 0 && !hasQueue(one)),
  },
};

/** Starts workers at a place. Returns their pops, and a client of a member on another machine. */
async function workersAt(stage: Stage, place: Place, count: number) {
  await stage.scheduler.sleep(2_000);
  const process = place.pick(stage) as SimulatedProcess;
  const pops = Array.from({ length: count }, () =>
    clientOf(stage, process).send(['BRPOP', queue, '20']),
  );
  await stage.scheduler.sleep(500);
  const other = stage.cluster.processes.find(
    (one) => hasQueue(one) && one.machine !== process.machine,
  ) as SimulatedProcess;
  return { process, pops, producer: clientOf(stage, other) };
}

const jobsOf = (pops: readonly Call[]) =>
  pops.flatMap((pop) => (replyOf(pop) as string[] | null | undefined)?.[1] ?? []);

describe.each(Object.keys(places))('workers that wait at a %s', (name) => {
  const place = places[name] as Place;

  it.each(Object.keys(faults))('take no job while it is %s', async (fault) => {
    await runScenario(place, async (stage) => {
      const { process, pops, producer } = await workersAt(stage, place, 3);
      const end = faults[fault]?.(stage, process);
      const lengths = [];
      for (const job of jobs) lengths.push(await producer.demand(['LPUSH', queue, job]));
      expect(lengths).toEqual([1, 2, 3, 4, 5]);
      const taken = [];
      while (taken.length < jobs.length) taken.push(await producer.send(['BRPOP', queue, '5']));
      expect(jobsOf(taken)).toEqual(jobs);
      end?.();
      expect(jobsOf(await Promise.all(pops))).toEqual([]);
    });
  });
});

describe('a job whose reply does not reach a living node', () => {
  it('returns to its queue if its client leaves the forwarder before the reply is there', async () => {
    const place = places['forwarder'] as Place;
    await runScenario(place, async (stage) => {
      const { process, producer } = await workersAt(stage, place, 0);
      const worker = clientOf(stage, process);
      await worker.demand(['BRPOP', queue, '0.01']);
      await producer.demand(['LPUSH', queue, 'job']);
      const { host } = process.machine;
      const affects = (from: string, to: string) => to === host && from.startsWith('10.0.0.');
      const heal = stage.network.links.impair({ affects, isCut: true });
      void worker.send(['BRPOP', queue, '20']);
      await stage.scheduler.sleep(200);
      expect(await producer.demand(['LLEN', queue])).toBe(0);
      worker.close();
      await stage.scheduler.sleep(200);
      heal();
      expect(await producer.demand(['BRPOP', queue, '30'])).toEqual([queue, 'job']);
    });
  });

  it.each(['follower', 'forwarder'])(
    'returns to its queue after a %s was cut off',
    async (name) => {
      const place = places[name] as Place;
      await runScenario({ ...place, settings: frequentCheckpoints }, async (stage) => {
        const { process, producer } = await workersAt(stage, place, 0);
        const worker = clientOf(stage, process);
        await worker.demand(['BRPOP', queue, '0.01']);
        await producer.demand(['LPUSH', queue, 'job']);
        await stage.scheduler.sleep(200);
        // The pop still reaches the log, but nothing comes back.
        const { host } = process.machine;
        const affects = (from: string, to: string) => to === host && from.startsWith('10.0.0.');
        const heal = stage.network.links.impair({ affects, isCut: true });
        const pop = worker.send(['BRPOP', queue, '20']);
        await stage.scheduler.sleep(200);
        expect(await producer.demand(['LLEN', queue])).toBe(0);
        // The log moves on, so a member can catch up only by a snapshot.
        for (let i = 0; i < 50; i++) {
          await producer.demand(['SET', `{${queue}}`, 'x'.repeat(10_000)]);
          await stage.scheduler.sleep(100);
        }
        heal();
        expect((await pop).outcome.kind).toBe('unknown');
        expect(await producer.demand(['BRPOP', queue, '30'])).toEqual([queue, 'job']);
      });
    },
  );
});
