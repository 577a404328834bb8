import { conditionalRegisterModel } from '../../checks/models/conditional-register.ts';
import { replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
import { dataWorkload, perform, someSteps } from './data-workload.ts';
import type { Step } from './data-workload.ts';

/** Clients race to replace or delete the value that they last saw, without scripts or WATCH. */
export const conditionalWrites = dataWorkload({
  name: 'conditional-writes',
  model: conditionalRegisterModel,
  // A write with an unknown outcome may leave no mark, so the search needs short histories.
  usesPerKey: 30,

  turn({ random, keys, unique }) {
    const step = (): Step => {
      const history = keys.pick();
      const { key, calls } = history;
      const [value, expected] = [unique(), calls.map(shownValue).findLast(Boolean) ?? 'none'];
      const get = random.chance(0.5) ? ['GET'] : [];
      const { command } = random.weighted([
        { weight: 4, command: ['GET', key] },
        { weight: 2, command: ['SET', key, value, 'NX'] },
        { weight: 5, command: ['SET', key, value, 'IFEQ', expected, ...get] },
        { weight: 2, command: ['SET', key, value, 'IFNE', expected, ...get] },
        { weight: 1, command: ['DELEX', key, 'IFEQ', expected] },
        { weight: 1, command: ['DELIFEQ', key, expected] },
      ]);
      return { history, command };
    };
    return async (client) => void (await perform(client, someSteps(random, step)));
  },

  async probe(client, key) {
    await client.demand(['SET', key, 'a', 'IFNE', 'b']);
    await client.demand(['DELEX', key, 'IFEQ', 'b']);
    await client.demand(['DELIFEQ', key, 'a']);
  },

  readAll: (client, key) => client.insist(['GET', key]),
});

/** The value that a call has written or read. */
function shownValue(call: Call): string | undefined {
  const reply = replyOf(call);
  if (typeof reply !== 'string') return undefined;
  return reply === 'OK' ? call.command[2] : reply;
}
