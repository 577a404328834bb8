import { checkExactlyOnce } from '../../checks/exactly-once.ts';
import { listModel } from '../../checks/models.ts';
import { replyOf } from '../../clients/call.ts';
import { demanded } from '../../clients/simulated-client.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { DataWorkload, Step } from './data-workload.ts';

/** The checks of lists that only grow. Such a list shows every write that took effect, in order. */
export const growingLists: Pick<DataWorkload<readonly string[]>, 'model' | 'readAll' | 'check'> = {
  model: listModel,

  readAll: (client, key) => client.insist(['LRANGE', key, '0', '-1']),

  check({ calls }, last) {
    const writes = calls
      .filter(({ command }) => command[0] === 'RPUSH')
      .flatMap((call) => call.command.slice(2).map((element) => [element, call] as const));
    checkExactlyOnce(new Map(writes), replyOf(last) as string[]);
  },
};

/** Lists as queues, without blocking. */
export const lists = dataWorkload({
  name: 'lists',
  model: listModel,
  usesPerKey: 50,

  turn({ random, keys, unique }) {
    const step = (): Step => {
      const history = keys.pick();
      const { key } = history;
      const { command } = random.weighted([
        { weight: 5, command: ['RPUSH', key, unique()] },
        { weight: 3, command: ['LPOP', key] },
        { weight: 1, command: ['LLEN', key] },
        { weight: 2, command: ['LRANGE', key, '0', '-1'] },
      ]);
      return { history, command };
    };
    return async (client) => void (await perform(client, someSteps(random, step)));
  },

  async probe(client, key) {
    await client.demand(['RPUSH', key, 'a']);
    await client.demand(['LLEN', key]);
    await client.demand(['LPOP', key]);
  },

  readAll: (client, key) => client.insist(['LRANGE', key, '0', '-1']),
});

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

/** Transactions without WATCH. Their pushes take effect together, once, or not at all. */
export const transactions = dataWorkload({
  ...growingLists,
  name: 'transactions',
  usesPerKey: 50,

  turn({ random, keys, unique }) {
    return async (client) => {
      const history = keys.pick();
      const { key } = history;
      if (random.chance(0.3)) {
        await perform(client, [{ history, command: ['LINDEX', key, '-1'] }]);
        return;
      }
      const elements = Array.from({ length: random.integer(1, 3) }, unique);
      const pushes = elements.map((element) => ['RPUSH', key, element]);
      const exec = await client.transaction([...pushes, ['LLEN', key]]);
      const replies = replyOf(exec);
      const outcome = Array.isArray(replies)
        ? ({ kind: 'reply', value: replies[elements.length] as number } as const)
        : exec.outcome;
      history.calls.push({ ...exec, command: ['RPUSH', key, ...elements], outcome });
    };
  },

  async probe(client, key) {
    demanded(await client.transaction([['RPUSH', key, 'a']]));
    demanded(await client.transaction([['LLEN', key]]));
  },
});
