// The kinds of keys in a data set. Each kind has:
//   prefix                    three letters that begin its keys
//   create(key, n)            the frames that create key number n
//   write(key, n)             the frames of a typical write, which keeps the size of the key
//   isIntact(client, key, n)  whether the server has what these frames have written
import { frame, isValueOf, laterValueOf, randomBelow, valueOf } from './commands.ts';

const day = '86400';
const fieldBytes = 20;
const jobBytes = 60;

export function strings(bytes, { expires = false } = {}) {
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
export function hashes({ expires = false } = {}) {
  const fields = Array.from({ length: 10 }, (_, i) => `field${i}`);
  const item = (n, i) => n * fields.length + i;
  const prolonged = (key, write) => (expires ? [write, frame('EXPIRE', key, day)] : [write]);
  return {
    prefix: 'hsh',
    create(key, n) {
      const args = ['HSET', key];
      fields.forEach((field, i) => args.push(field, valueOf(item(n, i), fieldBytes)));
      return prolonged(key, frame(...args));
    },
    write(key, n) {
      const i = randomBelow(fields.length);
      return prolonged(key, frame('HSET', key, fields[i], laterValueOf(item(n, i), fieldBytes)));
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

export const counters = {
  prefix: 'cnt',
  create: (key, n) => [frame('SET', key, `${n + 1}`)],
  write: (key) => [frame('INCR', key)],
  isIntact: async (client, key, n) => Number(await client.get(key)) > n,
};

export function queues(length) {
  return {
    prefix: 'que',
    create: (key, n) => [
      frame('RPUSH', key, ...Array.from({ length }, () => laterValueOf(n, jobBytes))),
    ],
    write: (key, n) => [frame('RPUSH', key, laterValueOf(n, jobBytes)), frame('LPOP', key)],
    async isIntact(client, key, n) {
      const jobs = await client.lrange(key, 0, -1);
      // A run may end between a push and its pop.
      return jobs.length >= length && jobs.every((job) => isValueOf(job, n, jobBytes));
    },
  };
}

export function leaderboards(length) {
  const players = Array.from({ length }, (_, i) => `player:${100_000 + i}`);
  return {
    prefix: 'top',
    create: (key) => [
      frame('ZADD', key, ...players.flatMap((player) => [`${randomBelow(100_000)}`, player])),
    ],
    write: (key) => [
      frame('ZINCRBY', key, `${1 + randomBelow(100)}`, players[randomBelow(length)]),
    ],
    isIntact: async (client, key) =>
      (await client.zrange(key, '0', '-1')).sort().join() === players.join(),
  };
}

async function hasDeadline(client, key) {
  return (await client.ttl(key)) > 0;
}
