import type { Model } from '../model.ts';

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
