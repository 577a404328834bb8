import { replyOf } from '../../clients/call.ts';
import { demanded } from '../../clients/simulated-client.ts';
import { dataWorkload, perform } from './data-workload.ts';
import { growingLists } from './growing-lists.ts';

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
