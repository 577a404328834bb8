import type { RegisteredCommand } from '@kiwi/redis-server';

/** A longer request would delay the other clients of a lane. */
export const laneRequestBytesMax = 16 * 1024;

/** The frequent writes whose replies are short, whatever their keys hold. */
const shortReplies: ReadonlySet<string> = new Set(
  [
    'set setex psetex setnx append setrange setbit incr incrby incrbyfloat decr decrby',
    'del unlink expire pexpire expireat pexpireat persist',
    'hset hmset hsetnx hdel hincrby hincrbyfloat hexpire hpexpire',
    'lpush rpush lpushx rpushx lrem lset ltrim sadd srem',
    'zadd zincrby zrem zremrangebyrank zremrangebyscore',
    'xadd pfadd geoadd json.set bf.add',
  ].flatMap((names) => names.split(' ')),
);

/** Whether a call needs nothing of its client's session, and cannot hold up other clients. */
export function fitsLane(command: RegisteredCommand, args: readonly string[]): boolean {
  if (!command.needsOnlyKeys) return false;
  // The shard checks the user's right to read a feed, and must name the client if it refuses.
  if (!command.write) return command.info.group !== 'stream';
  if (command.name !== 'set') return shortReplies.has(command.name);
  return args.length === 3 || !args.slice(3).some((option) => /^get$/i.test(option));
}
