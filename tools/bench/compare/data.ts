// The data on which the loads work.
import { times } from '../../common/lists.ts';
import { fill } from '../common/command-load.ts';
import { frame, keyOf, randomBelow } from '../common/commands.ts';

export interface Data {
  fill(port: number): Promise<unknown>;
}

/** Numbered keys, or numbered elements of one key. */
export interface Keys extends Data {
  count: number;
}

export const text = (length: number) => 'x'.repeat(length);
export const value = text(100);
export const score = () => `${randomBelow(50_000)}`;
export const event = ['event', 'click', 'data', value];
export const profile = JSON.stringify({
  name: 'Ada',
  visits: 0,
  address: { city: 'London', street: text(30) },
  orders: times(5, (id) => ({ id, total: 19.5, isPaid: true })),
});

export const fields = (count: number) => times(count, (i) => [`field${i}`, text(20)]).flat();

/** @param create the command that creates one */
function keys(count: number, create: (key: string) => string[]): Keys {
  const framesOf = (n: number) => [frame(...create(keyOf(n)))];
  return { count, fill: (port) => fill({ port, to: count, framesOf }) };
}

export const absent = (count: number): Keys => ({ count, fill: async () => undefined });

const members = times(100, (i) => `member${i}`);
const fiftyFields = fields(50);

export const strings = keys(50_000, (key) => ['SET', key, value]);
export const fewStrings = keys(1_000, (key) => ['SET', key, value]);
export const pages = keys(2_000, (key) => ['SET', key, text(10_000)]);
export const blobs = keys(200, (key) => ['SET', key, text(100_000)]);
export const hashes = keys(5_000, (key) => ['HSET', key, ...fiftyFields]);
export const lists = keys(1_000, (key) => ['RPUSH', key, ...times(120, () => text(30))]);
export const sets = keys(1_000, (key) => ['SADD', key, ...members]);
export const board = keys(50_000, (player) => ['ZADD', 'board', score(), player]);
export const smallBoards = keys(2_000, (key) => [
  'ZADD',
  key,
  ...members.flatMap((member) => [score(), member]),
]);
export const events = keys(400, () => ['XADD', 'events', '*', ...event]);
export const groups = keys(20, (key) => ['XGROUP', 'CREATE', key, 'workers', '$', 'MKSTREAM']);
export const documents = keys(5_000, (key) => ['JSON.SET', key, '$', profile]);
