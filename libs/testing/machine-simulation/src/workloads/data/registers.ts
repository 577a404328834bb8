import type { KeyHistory } from '../../checks/key-histories.ts';
import { registerModel } from '../../checks/models/register.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { Step } from './data-workload.ts';

const compareAndSet = `local old = redis.call('GET', KEYS[1])
if old == ARGV[2] then redis.call('SET', KEYS[1], ARGV[1]) end return old`;

/** Reads, writes, swaps and compare-and-set of strings, through leaders and followers alike. */
export const registers = dataWorkload({
  name: 'registers',
  model: registerModel,
  usesPerKey: 80,

  turn({ random, keys, unique }) {
    const lastWritten = new Map<KeyHistory, string>();
    const readShare = random.pick([0.3, 0.5, 0.8]);
    const step = (): Step => {
      const history = keys.pick();
      const { key } = history;
      if (random.chance(readShare)) return { history, command: ['GET', key] };
      const [value, expected] = [unique(), lastWritten.get(history)];
      if (expected !== undefined && random.chance(0.2)) {
        if (random.chance(0.5)) lastWritten.set(history, value);
        const command = ['EVAL', compareAndSet, '1', key, value, expected];
        return { history, command, meaning: ['CAS', key, value, expected] };
      }
      lastWritten.set(history, value);
      return { history, command: ['SET', key, value, ...(random.chance(0.4) ? ['GET'] : [])] };
    };
    return async (client) => void (await perform(client, someSteps(random, step)));
  },

  async probe(client, key) {
    await client.demand(['SET', key, 'a']);
    await client.demand(['EVAL', compareAndSet, '1', key, 'b', 'a']);
    await client.demand(['GET', key]);
  },

  readAll: (client, key) => client.insist(['GET', key]),
});
