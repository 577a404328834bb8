import { replyOf } from '../../clients/call.ts';
import type { Model } from '../model.ts';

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
