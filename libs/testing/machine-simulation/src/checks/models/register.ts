import { replyOf } from '../../clients/call.ts';
import type { Model } from '../model.ts';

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
