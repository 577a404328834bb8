import type { PlainReply } from '@kiwi/resp-protocol/testing';
import { replyOf } from '../clients/call.ts';
import type { Call, Command } from '../clients/call.ts';

/** How a key, or a group of keys in one slot, behaves when commands run one after the other. */
export interface Model<State> {
  readonly initial: State;
  /** It must not change `state`. States with the same JSON count as equal. */
  run(state: State, command: Command): { readonly state: State; readonly reply: PlainReply };
  /** Whether the command goes through the log. Any other must leave the state as it is. */
  isWrite(command: Command): boolean;
  /**
   * Tells from the other calls whether a write with an unknown outcome took effect, which spares
   * the search. False also fits a write that nobody could have noticed. Undefined leaves it open.
   */
  tookEffect?(write: Call, history: readonly Call[]): boolean | undefined;
}

/**
 * A string, with `GET key`, `SET key value`, `SET key value GET` and `CAS key value expected`. The
 * last two reply with the old value. No two writes may have the same value.
 */
export const registerModel: Model<string | null> = {
  initial: null,

  run(state, [name, , value = '', option]) {
    if (name === 'GET') return { state, reply: state };
    if (name === 'CAS') return { state: state === option ? value : state, reply: state };
    return { state: value, reply: option === 'GET' ? state : 'OK' };
  },

  isWrite: ([name]) => name !== 'GET',

  tookEffect({ command: [, , value] }, history) {
    if (history.some((call) => replyOf(call) === value)) return true;
    const mayBeBuiltOn = history.some(
      ({ command, outcome }) => outcome.kind === 'unknown' && command[3] === value,
    );
    return mayBeBuiltOn ? undefined : false;
  },
};

/**
 * A string, with `GET key`, `SET key value NX`, `SET key value IFEQ|IFNE expected [GET]`,
 * `DELEX key IFEQ expected` and `DELIFEQ key expected`.
 */
export const conditionalRegisterModel: Model<string | null> = {
  initial: null,

  run(state, command) {
    const [name, , value = '', condition, expected = null, option] = command;
    if (name === 'GET') return { state, reply: state };
    if (name !== 'SET') {
      return state === command.at(-1) ? { state: null, reply: 1 } : { state, reply: 0 };
    }
    const holds = condition === 'IFNE' ? state !== expected : state === expected;
    const status = holds ? 'OK' : null;
    return { state: holds ? value : state, reply: option === 'GET' ? state : status };
  },

  isWrite: ([name]) => name !== 'GET',
};

/**
 * A number, with `GET key` and `INCRBY key amount`. Each amount must be another power of two, so
 * that a value tells which increments it contains.
 */
export const counterModel: Model<number> = {
  initial: 0,

  run(state, [name, , amount]) {
    if (name === 'GET') return { state, reply: state === 0 ? null : String(state) };
    return { state: state + Number(amount), reply: state + Number(amount) };
  },

  isWrite: ([name]) => name !== 'GET',

  tookEffect: ({ command: [, , amount] }, history) =>
    history.some((call) => Math.floor(Number(replyOf(call) ?? 0) / Number(amount)) % 2 === 1),
};

/**
 * A list, with `RPUSH key element...`, `LPOP key`, `LLEN key`, `LINDEX key -1` and
 * `LRANGE key 0 -1`. No element may be pushed twice, and a history must end with LRANGE.
 */
export const listModel: Model<readonly string[]> = {
  initial: [],

  run(state, [name, , ...elements]) {
    switch (name) {
      case 'RPUSH':
        return { state: [...state, ...elements], reply: state.length + elements.length };
      case 'LPOP':
        return { state: state.slice(1), reply: state[0] ?? null };
      case 'LLEN':
        return { state, reply: state.length };
      case 'LINDEX':
        return { state, reply: state.at(-1) ?? null };
      default:
        return { state, reply: state };
    }
  },

  isWrite: ([name]) => name === 'RPUSH' || name === 'LPOP',

  tookEffect({ command: [name, , ...elements] }, history) {
    if (name === 'LPOP') return undefined;
    const isSeen = history.some((call) =>
      [replyOf(call)].flat().some((one) => typeof one === 'string' && elements.includes(one)),
    );
    if (isSeen) return true;
    const mayBePopped = history.some(
      ({ command, outcome }) => command[0] === 'LPOP' && outcome.kind === 'unknown',
    );
    return mayBePopped ? undefined : false;
  },
};

/**
 * Two strings that every command uses together, so they are always equal: `MSET value`, `MGET`,
 * `DEL`, `UNLINK`, `EXISTS` and `TOUCH`. No two writes may have the same value.
 */
export const keyPairModel: Model<string | null> = {
  initial: null,

  run(state, [name, value = '']) {
    if (name === 'MSET') return { state: value, reply: 'OK' };
    if (name === 'MGET') return { state, reply: [state, state] };
    const isDeleted = name === 'DEL' || name === 'UNLINK';
    return { state: isDeleted ? null : state, reply: state === null ? 0 : 2 };
  },

  isWrite: ([name]) => name === 'MSET' || name === 'DEL' || name === 'UNLINK',

  tookEffect({ command: [name, value] }, history) {
    if (name !== 'MSET') return undefined;
    const wasRead = history.map(replyOf).some((one) => Array.isArray(one) && one.includes(value));
    return wasRead ? true : undefined;
  },
};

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
