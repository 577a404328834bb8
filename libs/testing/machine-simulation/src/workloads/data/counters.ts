import { counterModel } from '../../checks/models/counter.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { Step } from './data-workload.ts';

/** Increments, each of which sets another bit. One that is lost or repeated stays visible. */
export const counters = dataWorkload({
  name: 'counters',
  model: counterModel,
  // The sum must stay a safe integer.
  usesPerKey: 48,

  turn({ random, keys }) {
    const step = (): Step => {
      const history = keys.pick();
      const { key, uses } = history;
      const command = random.chance(0.3) ? ['GET', key] : ['INCRBY', key, String(2 ** uses)];
      return { history, command };
    };
    return async (client) => void (await perform(client, someSteps(random, step)));
  },

  async probe(client, key) {
    await client.demand(['INCRBY', key, '1']);
    await client.demand(['GET', key]);
  },

  readAll: (client, key) => client.insist(['GET', key]),
});
