import { demanded } from '../../clients/simulated-client.ts';
import { dataWorkload, perform } from './data-workload.ts';
import type { Step } from './data-workload.ts';
import { growingLists } from './growing-lists.ts';

/**
 * Pipelines that mix shards and read their own writes. A client sends further parts without
 * waiting for replies, so one connection has commands in many batches.
 */
export const pipelines = dataWorkload({
  ...growingLists,
  name: 'pipelines',
  usesPerKey: 120,
  slowness: 4,

  turn({ stage, random, keys, unique }) {
    const readShare = random.pick([0, 0.1, 0.4]);
    const step = (): Step => {
      const history = keys.pick();
      const { key } = history;
      if (!random.chance(readShare)) return { history, command: ['RPUSH', key, unique()] };
      return { history, command: random.chance(0.5) ? ['LLEN', key] : ['LINDEX', key, '-1'] };
    };
    return async (client) => {
      const parts: Promise<unknown>[] = [];
      const gapMs = random.pick([1, 1, 20, stage.plan.requestTimeoutMs / 4]);
      for (let left = random.integer(1, 6); left > 0 && client.connection !== null; left--) {
        // More than 64 commands outlast a detour.
        const length = random.chance(0.04) ? random.integer(70, 150) : random.integer(1, 6);
        parts.push(perform(client, Array.from({ length }, step)));
        await stage.scheduler.sleep(random.exponential(gapMs));
      }
      await Promise.all(parts);
    };
  },

  async probe(client, key) {
    const push = ['RPUSH', key, 'a'];
    (await client.pipeline([push, ['LLEN', key], push])).forEach(demanded);
  },
});
