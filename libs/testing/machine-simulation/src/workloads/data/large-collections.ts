import { isAcknowledged, replyOf, violationBy } from '../../clients/call.ts';
import type { Call, Command } from '../../clients/call.ts';
import { ClientGroup } from '../../clients/client-group.ts';
import type { Turn } from '../../clients/client-group.ts';
import { demanded, withClient } from '../../clients/simulated-client.ts';
import type { SimulatedClient } from '../../clients/simulated-client.ts';
import { Violation } from '../../violation.ts';
import { running } from '../workload.ts';
import type { Workload } from '../workload.ts';

const name = 'large-collections';
const hash = `{${name}}hash`;
const set = `{${name}}set`;
const zset = `{${name}}zset`;

/** Runs `body` for each element of a batch. The scores spread a batch over the whole sorted set. */
const script = (body: string, result = '0'): string =>
  `local hash, set, zset, found = KEYS[1], KEYS[2], KEYS[3], 0
   for i = 1, tonumber(ARGV[2]) do
     local one = ARGV[1] .. ':' .. i .. string.rep('.', 40)
     ${body}
   end
   return ${result}`;

const scripts = {
  add: script(`redis.call('HSET', hash, one, i) redis.call('SADD', set, one)
    redis.call('ZADD', zset, i * 37 % 101, one)`),
  remove: script(`redis.call('HDEL', hash, one) redis.call('SREM', set, one)
    redis.call('ZREM', zset, one)`),
  /** It counts each element three times. With -1, the lengths of the values differ. */
  count: script(
    `local rank = redis.call('ZRANK', zset, one)
     if rank and redis.call('ZRANGE', zset, rank, rank)[1] == one then found = found + 1 end
     if redis.call('HGET', hash, one) == tostring(i) then found = found + 1 end
     found = found + redis.call('SISMEMBER', set, one)`,
    `redis.call('HLEN', hash) == redis.call('SCARD', set)
       and redis.call('ZCARD', zset) == redis.call('SCARD', set) and found or -1`,
  ),
};

/** Elements that are added together once, and perhaps removed together once. */
interface Batch {
  readonly id: number;
  readonly size: number;
  added?: Call;
  /** It is null while the removal is in flight. */
  removed?: Call | null;
}

function callOf(action: keyof typeof scripts, { id, size }: Batch): Command {
  const command = action === 'count' ? 'EVAL_RO' : 'EVAL';
  return [command, scripts[action], '3', hash, set, zset, String(id), String(size)];
}

/**
 * A hash, a set and a sorted set with the same elements grow and shrink, so that members on disk
 * keep them in pieces. Each has every element from its addition until its removal, and no other.
 */
export const largeCollections: Workload = {
  name,
  weight: 6,
  suits: ({ disk }) => disk !== null,
  start(stage) {
    const { random } = stage;
    const group = new ClientGroup(stage, name);
    const batches: Batch[] = [];
    let lastId = 0;

    const turn: Turn = async (client) => {
      if (batches.length === 0 || random.chance(0.3)) {
        const batch: Batch = { id: ++lastId, size: lastId < 4 ? 200 : random.pick([1, 3, 10, 60]) };
        batch.added = await client.send(callOf('add', batch));
        if (isAcknowledged(batch.added)) batches.push(batch);
        return;
      }
      const batch = random.pick(batches);
      if (batch.removed !== undefined || random.chance(0.6)) {
        return judge(batch, await client.send(callOf('count', batch)));
      }
      batch.removed = null;
      batch.removed = await client.send(callOf('remove', batch));
    };
    for (let left = 3; left > 0; left--) group.add(turn, { protocol: 2, slowness: 3 });

    const check = () =>
      withClient(stage, `${name}-reader`, { protocol: 2 }, async (client) => {
        for (const batch of batches) judge(batch, await client.insist(callOf('count', batch)));
        // A write of unknown outcome may still take effect, so one script reads all three.
        const reading = `return { redis.call('HKEYS', KEYS[1]), redis.call('SMEMBERS', KEYS[2]),
          redis.call('ZRANGE', KEYS[3], 0, -1) }`;
        const all = demanded(await client.insist(['EVAL_RO', reading, '3', hash, set, zset]));
        if (new Set((all as string[][]).map((one) => one.toSorted().join())).size === 1) return;
        throw new Violation(name, 'the three values list different elements');
      });
    const probe = async (client: SimulatedClient, key: string) =>
      void (await client.demand(['ZCARD', key]));
    return running(stage, group, { probe, check });
  },
};

function judge({ size, added, removed }: Batch, read: Call): void {
  if (read.outcome.kind !== 'reply') return;
  const isGone = !!removed && isAcknowledged(removed) && removed.endedMs < read.sentMs;
  const found = replyOf(read);
  if (found === 0 ? removed !== undefined : found === 3 * size && !isGone) return;
  throw violationBy(
    name,
    'elements are missing or have returned',
    removed ?? (added as Call),
    read,
  );
}
