import { replyOf } from '../../clients/call.ts';
import type { Command } from '../../clients/call.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { Step } from './data-workload.ts';
import { growingLists } from './growing-lists.ts';
import { Preparation } from './preparation.ts';

const creationOf = (key: string): Command => ['JSON.SET', key, '$', '{"items":[]}', 'NX'];

/** An array in a JSON document is a list that only grows. Each append happens exactly once. */
export const jsonArrays = dataWorkload({
  ...growingLists,
  name: 'json-arrays',
  usesPerKey: 60,

  turn({ random, keys, unique }) {
    const preparation = new Preparation((key) => [creationOf(key)]);
    const step = (): Step => {
      const history = keys.pick();
      const { key } = history;
      if (random.chance(0.3)) {
        return { history, command: ['JSON.ARRLEN', key, '.items'], meaning: ['LLEN', key] };
      }
      const elements = Array.from({ length: random.pick([1, 1, 2, 12]) }, unique);
      const command = ['JSON.ARRAPPEND', key, '.items', ...elements.map((one) => `"${one}"`)];
      return { history, command, meaning: ['RPUSH', key, ...elements] };
    };
    return async (client) => {
      const steps = someSteps(random, step);
      const documents = steps.map(({ history }) => history.key);
      if (await preparation.ensure(client, documents)) await perform(client, steps);
    };
  },

  async probe(client, key) {
    await client.demand(creationOf(key));
    await client.demand(['JSON.ARRAPPEND', key, '.items', '1']);
    await client.demand(['JSON.ARRLEN', key, '.items']);
  },

  async readAll(client, key) {
    await client.insist(creationOf(key));
    const call = await client.insist(['JSON.GET', key, '.items']);
    const value = JSON.parse(replyOf(call) as string) as string[];
    return { ...call, command: ['LRANGE', key, '0', '-1'], outcome: { kind: 'reply', value } };
  },
});
