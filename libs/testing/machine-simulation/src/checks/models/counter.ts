import { replyOf } from '../../clients/call.ts';
import type { Model } from '../model.ts';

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
