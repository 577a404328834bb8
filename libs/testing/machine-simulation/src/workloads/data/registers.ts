import type { KeyHistory } from '../../checks/key-histories.ts';
import { conditionalRegisterModel, counterModel, registerModel } from '../../checks/models.ts';
import { replyOf } from '../../clients/call.ts';
import type { Call } from '../../clients/call.ts';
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
      const value = unique();
      const expected = lastWritten.get(history);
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
      const value = unique();
      const expected = calls.map(shownValue).findLast(Boolean) ?? 'none';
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
