import type { Redis } from 'ioredis';
import { at, times } from '../../common/lists.ts';
import { anyOf, frame, isValueOf, laterValueOf, randomBelow, valueOf } from './commands.ts';

/** A kind of key in a data set. `n` is the number of the key. */
export interface Kind {
  /** Three letters that begin its keys. */
  prefix: string;
  create(key: string, n: number): string[];
  /** The frames of a typical write, which keeps the size of the key. */
  write(key: string, n: number): string[];
  /** Whether the server has what these frames have written. */
  isIntact(client: Redis, key: string, n: number): Promise<boolean>;
}

const day = '86400';
const fieldBytes = 20;
const jobBytes = 60;

export function strings(bytes: number, { expires = false } = {}): Kind {
  const lifetime = expires ? ['EX', day] : [];
  return {
    prefix: 'key',
    create: (key, n) => [frame('SET', key, valueOf(n, bytes), ...lifetime)],
    write: (key, n) => [frame('SET', key, laterValueOf(n, bytes), ...lifetime)],
    isIntact: async (client, key, n) =>
      isValueOf(await client.get(key), n, bytes) && (await hasDeadline(client, key)) === expires,
  };
}

/** Hashes of 10 fields. With `expires` they are sessions, whose life each write prolongs. */
export function hashes({ expires = false } = {}): Kind {
  const fields = times(10, (i) => `field${i}`);
  const item = (n: number, i: number) => n * fields.length + i;
  const prolonged = (key: string, write: string) =>
    expires ? [write, frame('EXPIRE', key, day)] : [write];
  return {
    prefix: 'hsh',
    create(key, n) {
      const args = ['HSET', key];
      fields.forEach((field, i) => args.push(field, valueOf(item(n, i), fieldBytes)));
      return prolonged(key, frame(...args));
    },
    write(key, n) {
      const i = randomBelow(fields.length);
      return prolonged(
        key,
        frame('HSET', key, at(fields, i), laterValueOf(item(n, i), fieldBytes)),
      );
    },
    async isIntact(client, key, n) {
      const hash = await client.hgetall(key);
      return (
        Object.keys(hash).length === fields.length &&
        fields.every((field, i) => isValueOf(hash[field], item(n, i), fieldBytes)) &&
        (await hasDeadline(client, key)) === expires
      );
    },
  };
}

export const counters: Kind = {
  prefix: 'cnt',
  create: (key, n) => [frame('SET', key, `${n + 1}`)],
  write: (key) => [frame('INCR', key)],
  isIntact: async (client, key, n) => Number(await client.get(key)) > n,
};

export function queues(length: number): Kind {
  return {
    prefix: 'que',
    create: (key, n) => [frame('RPUSH', key, ...times(length, () => laterValueOf(n, jobBytes)))],
    write: (key, n) => [frame('RPUSH', key, laterValueOf(n, jobBytes)), frame('LPOP', key)],
    async isIntact(client, key, n) {
      const jobs = await client.lrange(key, 0, -1);
      // A run may end between a push and its pop.
      return jobs.length >= length && jobs.every((job) => isValueOf(job, n, jobBytes));
    },
  };
}

export function leaderboards(length: number): Kind {
  const players = times(length, (i) => `player:${100_000 + i}`);
  return {
    prefix: 'top',
    create: (key) => [
      frame('ZADD', key, ...players.flatMap((player) => [`${randomBelow(100_000)}`, player])),
    ],
    write: (key) => [frame('ZINCRBY', key, `${1 + randomBelow(100)}`, anyOf(players))],
    isIntact: async (client, key) =>
      (await client.zrange(key, '0', '-1')).sort().join() === players.join(),
  };
}

async function hasDeadline(client: Redis, key: string) {
  return (await client.ttl(key)) > 0;
}
