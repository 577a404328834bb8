import type { Model } from '../model.ts';

/** The values of the keys of one slot that exist. */
type Accounts = Readonly<Record<string, string>>;

/**
 * Several strings, with `MGET key...` and `TRANSFER key old new key old new`. The latter stands
 * for a transaction that watched and read both keys, so it may only succeed on the old values. An
 * empty text stands for a missing key. An EXEC that returned null counts as refused.
 */
export const accountsModel: Model<Accounts> = {
  initial: {},

  run(state, [name, ...args]) {
    if (name === 'MGET') return { state, reply: args.map((key) => state[key] ?? null) };
    const [from = '', oldFrom, newFrom = '', to = '', oldTo, newTo = ''] = args;
    if ((state[from] ?? '') !== oldFrom || (state[to] ?? '') !== oldTo) {
      return { state, reply: null };
    }
    return { state: { ...state, [from]: newFrom, [to]: newTo }, reply: ['OK', 'OK'] };
  },

  isWrite: ([name]) => name === 'TRANSFER',
};
