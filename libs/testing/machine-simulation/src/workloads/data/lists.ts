import { listModel } from '../../checks/models/list.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { Step } from './data-workload.ts';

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
