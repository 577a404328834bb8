import { times } from '../../common/lists.ts';
import { frame, keyOf, randomBelow } from '../common/commands.ts';
import { fillQueues, pushesAndPops } from '../common/queues.ts';
import { rows } from '../datasets/rows.ts';
import { bullmq, fanOut, pipelines } from './clients.ts';
import type { Connect, Draw } from './clients.ts';
import {
  absent,
  blobs,
  board,
  documents,
  event,
  events,
  fewStrings,
  fields,
  groups,
  hashes,
  lists,
  pages,
  profile,
  score,
  sets,
  smallBoards,
  strings,
  text,
  value,
} from './data.ts';
import type { Data, Keys } from './data.ts';
import { searchLoads } from './search-loads.ts';

export interface Load {
  /** They stay if the next load has the same. */
  data: Data;
  connect: Connect;
  /** The time of its warm-up, divided by that of its turns. */
  warming?: number;
  /** A command that not every server has. */
  needs?: string;
  /** Between three nodes. Without it, the load runs on one. */
  roundTripMs?: number;
  /** Of one machine. Without it, there is one. */
  shards?: number;
  atFollower?: boolean;
}

const single = { depth: 1 };
const crowd = { depth: 1, clients: 50 };
const tenFields = fields(10);
const mixed = rows.mixed[1].scaled(0.005);
const limiter = `redis.call('SET', KEYS[1], 0, 'EX', 600, 'NX')
return { redis.call('INCRBY', KEYS[1], 1), redis.call('PTTL', KEYS[1]) }`;

/**
 * A load of one command.
 *
 * @param command `key` draws a random one
 */
function on(
  data: Keys,
  command: (key: () => string, serial: number) => string[],
  how?: Parameters<typeof pipelines>[1],
): Load {
  const key = () => keyOf(randomBelow(data.count));
  return { data, connect: pipelines((_, serial) => [frame(...command(key, serial))], how) };
}

/** Clients that each send their own endless sequence of frames. */
function sequences(commandsOf: () => Iterator<string>): Connect {
  return (ports) => {
    const all: Iterator<string>[] = [];
    return pipelines((client) => [(all[client] ??= commandsOf()).next().value])(ports);
  };
}

const set = (key: () => string) => ['SET', key(), value];
const get = (key: () => string) => ['GET', key()];

/** Each list gives as many elements as it gets, so none runs empty. */
const move: Parameters<typeof on>[1] = (_, n) => [
  'LMOVE',
  keyOf(n % lists.count),
  keyOf((n + 337) % lists.count),
  'LEFT',
  'RIGHT',
];

function transaction() {
  const key = keyOf(randomBelow(50_000));
  return [frame('MULTI'), frame('INCR', key), frame('EXPIRE', key, '600'), frame('EXEC')];
}

/** Each client has its own stream, so it knows which entry it will read. */
const delivery: Draw = (client, serial) => {
  const key = keyOf(client);
  const id = `${serial}-1`;
  return [
    frame('XADD', key, 'MAXLEN', '~', '1000', id, ...event),
    frame('XREADGROUP', 'GROUP', 'workers', 'one', 'COUNT', '1', 'STREAMS', key, '>'),
    frame('XACK', key, 'workers', id),
  ];
};

function checkpoint() {
  const writes = times(200, () => frame('SET', keyOf(randomBelow(fewStrings.count)), value));
  return [...writes, frame('SAVE')];
}

export const everydayLoads: Record<string, Load> = {
  set: on(strings, set),
  'set-no-pipeline': on(strings, set, single),
  get: on(strings, get),
  'get-no-pipeline': on(strings, get, single),
  'get-new-connection': on(strings, get, { depth: 1, reconnects: true }),
  'mget-20': on(strings, (key) => ['MGET', ...times(20, key)]),
  'mset-10': on(strings, (key) => ['MSET', ...times(10, () => [key(), value]).flat()]),
  'scan-100': on(strings, () => ['SCAN', '0', 'COUNT', '100', 'MATCH', 'key:*']),
  info: on(strings, () => ['INFO'], single),
  'set-ex': on(strings, (key) => [...set(key), 'EX', '3600']),
  expire: on(strings, (key) => ['EXPIRE', key(), '7200']),
  'set-10kb': on(pages, (key) => ['SET', key(), text(10_000)], single),
  'get-10kb': on(pages, get, single),
  'set-100kb': on(blobs, (key) => ['SET', key(), text(100_000)], single),
  'get-100kb': on(blobs, get, single),
  'bitcount-100kb': on(blobs, (key) => ['BITCOUNT', key()]),
  incr: on(absent(50_000), (key) => ['INCR', key()]),
  'hset-10': on(absent(50_000), (key) => ['HSET', key(), ...tenFields]),
  hget: on(hashes, (key) => ['HGET', key(), 'field30']),
  'hgetall-50': on(hashes, (key) => ['HGETALL', key()]),
  hincrby: on(hashes, (key) => ['HINCRBY', key(), 'visits', '1']),
  'lrange-100': on(lists, (key) => ['LRANGE', key(), '0', '99']),
  lmove: on(lists, move),
  sadd: on(absent(50_000), (key) => ['SADD', key(), key()]),
  'smembers-100': on(sets, (key) => ['SMEMBERS', key()]),
  'sinter-100': on(sets, (key) => ['SINTER', key(), key()]),
  zincrby: on(board, (player) => ['ZINCRBY', 'board', '7', player()]),
  zrank: on(board, (player) => ['ZRANK', 'board', player()]),
  'zrange-100': on(board, () => ['ZRANGE', 'board', '0', '99', 'REV', 'WITHSCORES']),
  'zadd-small': on(smallBoards, (key) => ['ZADD', key(), score(), 'member50']),
  xadd: on(absent(100), (key) => ['XADD', key(), 'MAXLEN', '~', '1000', '*', ...event]),
  'xrange-50': on(events, () => ['XRANGE', 'events', '-', '+', 'COUNT', '50']),
  pfadd: on(absent(1_000), (key) => ['PFADD', key(), key()]),
  setbit: on(absent(1_000), (key) => ['SETBIT', key(), '50000', '1']),
  publish: on(absent(50_000), (channel) => ['PUBLISH', channel(), value]),
  // V8 first compiles all of Lua.
  limiter: { ...on(absent(50_000), (key) => ['EVAL', limiter, '1', key()]), warming: 2.5 },
  multi: { data: absent(0), connect: pipelines(transaction, { depth: 4 }) },
  'consumer-group': {
    data: groups,
    connect: pipelines(delivery, { clients: groups.count, depth: 5 }),
  },
  'fan-out-50': { data: absent(0), connect: fanOut(50, value) },
  'json-set': { ...on(documents, (key) => ['JSON.SET', key(), '$', profile]), needs: 'JSON.SET' },
  'json-get': { ...on(documents, (key) => ['JSON.GET', key()]), needs: 'JSON.GET' },
  'json-numincrby': {
    ...on(documents, (key) => ['JSON.NUMINCRBY', key(), '$.visits', '1']),
    needs: 'JSON.NUMINCRBY',
  },
};

export const loads: Record<string, Load> = {
  ...everydayLoads,
  checkpoint: { data: fewStrings, connect: pipelines(checkpoint, { clients: 1, depth: 1 }) },
  'hset-large': on(absent(200_000), (field) => ['HSET', 'hash', field(), value]),
  'zadd-large': on(absent(100_000), (player) => ['ZADD', 'board', score(), player()]),
  // Each pipeline pushes more than it pops, so the list becomes long.
  queue: on(absent(0), (_, n) => (n % 16 < 10 ? ['LPUSH', 'list', value] : ['RPOP', 'list'])),
  'queues-apart': { data: { fill: fillQueues }, connect: sequences(pushesAndPops) },
  mixed: { data: mixed, connect: sequences(mixed.writes) },
  bullmq: { data: absent(0), connect: bullmq },
  ...searchLoads,
  // Its records outlast a flush, so it is the last load on one node.
  'once-set': { ...on(strings, (key, n) => ['ONCE', `order-${n}`, ...set(key)]), needs: 'ONCE' },
  // Kiwi takes a round trip that grows for load, so the writes get the shortest one last.
  'forwarded-set': { ...on(fewStrings, set), shards: 2 },
  'three-set-4ms': { ...on(fewStrings, set), roundTripMs: 4 },
  'three-follower-get-60ms': { ...on(fewStrings, get, crowd), roundTripMs: 60, atFollower: true },
  'three-set-no-pipeline-4ms': { ...on(fewStrings, set, crowd), roundTripMs: 4 },
  'three-set-no-pipeline': { ...on(fewStrings, set, crowd), roundTripMs: 0 },
  'three-get-no-pipeline': { ...on(fewStrings, get, crowd), roundTripMs: 0 },
};
