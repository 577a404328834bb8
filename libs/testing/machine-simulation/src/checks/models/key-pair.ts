import { replyOf } from '../../clients/call.ts';
import type { Model } from '../model.ts';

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
