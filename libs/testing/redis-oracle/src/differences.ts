import type { Releases } from '@kiwi/redis-recording';

/**
 * How to compare a reply that may differ from Redis's byte for byte:
 * - `unordered`: the same elements in any order;
 * - `unordered pairs`: the same pairs of elements in any order (maps count as pairs);
 * - `near`: integers may differ by `tolerance`, unless one of them is negative;
 * - `stream times`: times and durations of pending entries and consumers may differ by `tolerance`;
 * - `doubles`: the same doubles, one printed with 17 digits and the other with the shortest form
 *   that reads back;
 * - `shape`: the same types, lengths and nulls, whatever the text;
 * - `cached count`: the reply is a HyperLogLog in which Redis may have a valid count where Kiwi's
 *   is marked as unknown;
 * - `scan`: complete iterations from cursor 0 return the same elements; single pages are not
 *   compared.
 * Errors are compared byte for byte under every rule.
 */
export type ComparisonRule = {
  readonly reason: string;
  /** The releases of Redis that the rule applies to. Default: all. */
  readonly releases?: Releases;
} & (
  | {
      readonly rule: 'unordered' | 'unordered pairs' | 'shape' | 'doubles' | 'cached count';
    }
  | { readonly rule: 'stream times' | 'near'; readonly tolerance: number }
  | {
      readonly rule: 'scan';
      /** Elements come in pairs. */
      readonly pairs: boolean;
      /** Position of the cursor argument. */
      readonly cursorAt: number;
      /** The second of each pair is a double. */
      readonly scores?: boolean;
    }
);

const order =
  'Redis walks a hash table; Kiwi goes by slot and insertion, an order that all nodes share';
const clock = 'the two servers read their clocks at different moments';
const draw = 'the reply is drawn at random';
const cursor = 'cursors are slot numbers or hash ranges, which mean the same on every node';

const coordinates = {
  rule: 'doubles',
  reason: 'it changed in 8.0',
  releases: { since: '8.0' },
} as const;

/**
 * The intended differences from Redis's replies, by command. All other replies must be equal byte
 * for byte.
 */
export const intendedDifferences: Readonly<Record<string, ComparisonRule>> = {
  get: { rule: 'cached count', reason: 'PFCOUNT is a read, which changes nothing on any node' },
  keys: { rule: 'unordered', reason: order },
  hkeys: { rule: 'unordered', reason: order },
  hvals: { rule: 'unordered', reason: order },
  hgetall: { rule: 'unordered pairs', reason: order },
  smembers: { rule: 'unordered', reason: order },
  sinter: { rule: 'unordered', reason: order },
  sunion: { rule: 'unordered', reason: order },
  sdiff: { rule: 'unordered', reason: order },
  spop: { rule: 'shape', reason: draw },
  srandmember: { rule: 'shape', reason: draw },
  randomkey: { rule: 'shape', reason: draw },
  dump: {
    rule: 'shape',
    reason: 'strings are not packed, and of several encodings that Redis reads one is written',
  },
  hrandfield: { rule: 'shape', reason: draw },
  geopos: coordinates,
  georadius: coordinates,
  georadius_ro: coordinates,
  georadiusbymember: coordinates,
  georadiusbymember_ro: coordinates,
  geosearch: coordinates,
  zrandmember: { rule: 'shape', reason: draw },
  scan: { rule: 'scan', pairs: false, cursorAt: 1, reason: cursor },
  hscan: { rule: 'scan', pairs: true, cursorAt: 2, reason: cursor },
  sscan: { rule: 'scan', pairs: false, cursorAt: 2, reason: cursor },
  zscan: { rule: 'scan', pairs: true, cursorAt: 2, scores: true, reason: cursor },
  ttl: { rule: 'near', tolerance: 2, reason: clock },
  pttl: { rule: 'near', tolerance: 2000, reason: clock },
  expiretime: { rule: 'near', tolerance: 2, reason: clock },
  pexpiretime: { rule: 'near', tolerance: 2000, reason: clock },
  httl: { rule: 'near', tolerance: 2, reason: clock },
  hpttl: { rule: 'near', tolerance: 2000, reason: clock },
  hexpiretime: { rule: 'near', tolerance: 2, reason: clock },
  hpexpiretime: { rule: 'near', tolerance: 2000, reason: clock },
  xinfo: { rule: 'stream times', tolerance: 5000, reason: clock },
  xreadgroup: { rule: 'stream times', tolerance: 5000, reason: clock },
  xpending: { rule: 'stream times', tolerance: 5000, reason: clock },
};

/** The groups of commands that none of the compared servers has, with what specifies them. */
export const groupsWithoutServer: Readonly<Record<string, string>> = {
  json: "a module of Redis has them; their own specs follow Redis's documentation",
  suggestion: 'a module of Redis has them; their own specs have its replies',
  bf: "a module of Redis has them; their own specs follow Redis's documentation",
};

/** Whether Kiwi has added this command or subcommand, so that no server has it. */
export function isKiwisOwn(name: string): boolean {
  return /^(?:raft\.|once$|feed(?:\||$))/.test(name);
}

/** Whether Redis refuses a call that Kiwi accepts as Valkey does. */
export function isOnlyValkeys([name = '', ...rest]: readonly string[]): boolean {
  return name.toLowerCase() === 'bitcount' && rest.length === 2;
}

const clusterMode = 'redis-server answers it in cluster mode only';
const ownDisk = 'it is about what is on the disk; its forms are compared in redis-server';
const ownSelf = 'it tells of the server and the connection; its forms are compared in redis-server';
const pushed = 'its replies are pushed; they are compared in redis-server';

/**
 * Commands that Redis has but no script can compare, with the reason. A container includes its
 * subcommands. An option follows the name of its command.
 */
export const incomparableCommands: Readonly<Record<string, string>> = {
  cluster: clusterMode,
  asking: clusterMode,
  readonly: clusterMode,
  readwrite: clusterMode,
  bgrewriteaof: ownDisk,
  bgsave: ownDisk,
  lastsave: ownDisk,
  save: ownDisk,
  shutdown: ownDisk,
  'client|id': ownSelf,
  'client|info': ownSelf,
  'client|list': ownSelf,
  'client|kill': ownSelf,
  'client|tracking REDIRECT client-id': 'it needs the number of another connection',
  'client|reply': 'what it turns off does not come',
  'config|rewrite': ownDisk,
  'latency|doctor': ownSelf,
  'latency|graph': ownSelf,
  'latency|histogram': ownSelf,
  'latency|latest': ownSelf,
  'memory|doctor': ownSelf,
  'memory|malloc-stats': ownSelf,
  'memory|stats': ownSelf,
  'memory|usage': ownSelf,
  'command|count': ownSelf,
  'command|docs': ownSelf,
  'acl|cat': 'it lists the commands, of which Kiwi has others',
  'acl|genpass': draw,
  debug: 'it is for tests of each server',
  failover: 'Raft does it',
  hello: ownSelf,
  info: ownSelf,
  lolwut: ownSelf,
  monitor: pushed,
  role: ownSelf,
  sentinel: 'only a Redis Sentinel has it',
  time: ownSelf,
  wait: 'it counts the nodes that have the writes, of which Kiwi has others',
  psubscribe: pushed,
  punsubscribe: pushed,
  ssubscribe: pushed,
  subscribe: pushed,
  sunsubscribe: pushed,
  unsubscribe: pushed,
};

/**
 * Differences that no rule can express, so no case or generator may produce them. They are listed
 * here for reference.
 * @public
 */
export const uncomparedDifferences: readonly string[] = [
  'DBSIZE counts keys whose time has come until they are deleted, which each server does when it sees fit.',
  'SPOP takes other members than redis-server does, so that what follows on such a set is compared only where all or none of them go.',
  'HRANDFIELD, SRANDMEMBER and ZRANDMEMBER with a count below -16777216 are refused (`value is out of range`); redis-server runs out of memory and dies.',
  'A few doubles have more digits in redis-server than the shortest form that reads back: 39.970298048304024 is 39.97029804830402 here, and 99999999999999990000000 is 1e+23.',
  'A decimal that would round to 0, such as 1e-400, is refused, as in redis-server 7.2; SORT also refuses one that would be infinite. Release 8.8 rounds both.',
  'A hexadecimal float is refused if it has a digit below 2^-1074 or more than 256 digits, and as a bound of scores also if a double cannot hold it; redis-server rounds it.',
  'Deadlines after the year 287396 (2^53 ms) are rounded to what a double holds.',
  'OBJECT ENCODING: a string that APPEND or SETRANGE made short is embstr or int, not raw; a list that shrank is a listpack as soon as it fits, in 7.2 below half of the limit; a hash is listpackex only while a field has a deadline; a string of up to 44 bytes is embstr whatever the length of its key.',
  'OBJECT IDLETIME is that of the key in the same hash slot that was accessed last.',
  'A score of -0 is stored as 0 up to the default sizes of a small sorted set, as in redis-server 7.0; other sizes may be configured there.',
  'Ranges of members (BYLEX and the like) in a sorted set of different scores are not specified: both servers return something.',
  'Of members at equal distances GEOSEARCH with COUNT and an order may take another one.',
  "The last digit of a distance that GEOSEARCHSTORE or GEORADIUS store: here it is rounded correctly, C's library may be one off.",
  'SORT turns a small sorted set of redis-server into a skiplist; here OBJECT ENCODING goes by sizes only.',
  'PFCOUNT of a single key stores nothing, for it is a read that one node answers; redis-server keeps the count in the value, where GET shows it.',
  'XREAD takes the id `+` as from Redis 7.4 on.',
  'The delivery count of a pending entry stops at 2^63 - 1, as from Redis 8.6 on.',
  'XINFO STREAM shows the fields of Redis 8.6 and 8.8 only for a stream with idempotent producers or released entries.',
  'The record of an idempotent message expires on time; redis-server may keep it for a second longer.',
  'SET with IFDEQ or IFDNE, GET and a digest of a wrong length gets one reply, the error; Redis 8.8 sends two.',
  'SORT takes an empty string for 0, and the SCAN commands read odd cursors, as Redis 7.2 does.',
  'MSETEX, and SET with IFEQ, have the errors and the order of key events of Redis 8.8, not those of Valkey.',
  'HEXPIRE and its relatives have the flag denyoom, which Redis 8.8 does not give them.',
  'BYPOLYGON also finds the members that Valkey misses when the centre of a very large polygon lies far from them, and limits its work.',
  'HELP says it in our own words.',
  'Strings end at 512 MB less 24 bytes, the longest that V8 can hold.',
];
