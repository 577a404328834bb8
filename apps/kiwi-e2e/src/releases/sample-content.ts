// What a release writes for its record. Add each new kind of stored state here.
import { createHash } from 'node:crypto';
import type { Command, Question } from './stored-state.ts';

const words = (line: string): Command => line.split(' ');
const commands = (...lines: readonly string[]): Command[] => lines.map(words);
const times = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => make(i + 1));
/** One command with many elements, which keeps the log short. */
const long = (start: string, count: number, element: (n: number) => string): Command =>
  words(`${start} ${times(count, element).join(' ')}`);

const farDeadline = 4_102_444_800_000;
const script = 'return redis.call("GET", KEYS[1])';
const library = `#!lua name=sample
redis.register_function{
  function_name = 'size',
  callback = function(keys) return redis.call('LLEN', keys[1]) end,
  flags = {'no-writes'},
}`;

/**
 * With shards, groups work on a whole feed only in a pinned database, so the feed is in this one.
 */
const selectOther = words('SELECT 5');
const feed = '__feed__:orders';

/** Each gives another reply if it runs again. Their keys are in all shards. */
const withTokens = (name: string): Command[] =>
  commands(
    ...times(6, (n) => `ONCE ${name}-${n} EX 86400 INCR counter:${n}`),
    `ONCE ${name} EX 86400 LPOP list 2`,
  ).concat([
    [...words(`ONCE ${name} EX 86400 EVAL`), 'return redis.call("INCR", KEYS[1])', '1', 'runs'],
  ]);

const noteTime: Command = [
  ...['EVAL', 'redis.call("RPUSH", KEYS[1], table.concat(redis.call("TIME"), "."))'],
  ...words('1 times'),
];

/** This reaches the next release through a checkpoint. On disk, the big values are in pieces. */
export const beforeCheckpoint: readonly Command[] = [
  ...times(300, (n) => words(`SET key:${n} value-${n}`)),
  long('HSET bighash', 1500, (n) => `f${n} v${n}`),
  long('ZADD bigzset', 1500, (n) => `${n}.5 m${n}`),
  long('SADD bigset', 1500, (n) => `m${n}`),
  long('RPUSH biglist', 1500, (n) => `e${n}`),
  ...times(300, (n) => words(`XADD bigstream ${n}-1 field value-${n}`)),
  ...times(9, (n) =>
    commands(
      ...[`XADD stream ${n}-1 f v${n}`, `HSET hash f${n} ${n}`, `RPUSH list ${n}`],
      ...[`SADD ints ${n}`, `SADD words w${n}`, `ZADD zset ${n} m${n}`],
      ...[`PFADD hll x${n}`, `GEOADD geo 1${n}.5 4${n}.25 p${n}`],
    ),
  ).flat(),
  ...commands(
    'XGROUP CREATE stream g 0',
    'XREADGROUP GROUP g c1 COUNT 3 STREAMS stream >',
    'XACK stream g 2-1',
    `HPEXPIREAT hash ${farDeadline} FIELDS 1 f1`,
    `HPEXPIREAT bighash ${farDeadline} FIELDS 1 f700`,
    `SET late x PXAT ${farDeadline}`,
    'SETBIT bits 100000 1',
    'INCRBYFLOAT float 0.1',
    'BF.RESERVE seen 0.001 100',
    'XADD receipts IDMP shop m1 * n 1',
    'ACL SETUSER reader on >sample ~key:* +@read',
  ),
  ['SET', 'binary \x00\xff\r\n', '\x00\x01\xfe'],
  ['SET', 'large', 'k'.repeat(3_000_000)],
  ['JSON.SET', 'doc', '$', '{"price":7.25,"tags":["a",null,true],"name":"caf\\u00e9"}'],
  ['JSON.SET', 'bigdoc', '$', JSON.stringify({ items: times(1500, (n) => ({ n })) })],
  long('BF.MADD seen', 600, (n) => `i${n}`),
  ['SCRIPT', 'LOAD', script],
  ...commands(
    'FT.CREATE items PREFIX 1 item: SCHEMA title TEXT price NUMERIC SORTABLE',
    'FT.ALIASADD shop items',
    ...times(9, (n) => `HSET item:${n} title running price ${n} colour c${n % 2}`),
    'FT.SYNUPDATE items g1 running jogging',
    'FT.CREATE zones PREFIX 1 zone: FILTER @rank>0 LANGUAGE german SCORE_FIELD rank SCHEMA name TEXT area GEOSHAPE FLAT',
    'FT.SUGADD titles Runner 10 PAYLOAD item:2',
    ...times(9, (n) => `FT.SUGADD titles run${n} ${n}`),
    'CONFIG SET notify-keyspace-events Ex timeout 3600 hash-max-listpack-entries 64',
    'CONFIG SET busy-reply-threshold 9000',
    'CONFIG UNSET busy-reply-threshold',
  ),
  ...times(3, (n) => [
    ...words(`HSET zone:${n} name Katzen rank ${(n - 1) / 2} area`),
    `POLYGON((0 0, ${n} 0, ${n} ${n}, 0 ${n}, 0 0))`,
  ]),
  ['FUNCTION', 'LOAD', library.replace('sample', 'early').replace('size', 'length')],
  ...withTokens('early'),
  noteTime,
  selectOther,
  words('FEED CREATE orders PREFIX order: MAXAGE 0'),
  ...times(9, (n) => words(`SET order:${n} paid`)),
  words(`XGROUP CREATE ${feed} billing 0`),
  words(`XREADGROUP GROUP billing c1 COUNT 3 STREAMS ${feed} >`),
];

/** The next release replays this from the log, so the results must never change. */
export const afterCheckpoint: readonly Command[] = [
  ...times(20, (n) =>
    commands(
      ...[`SET after:${n} the-checkpoint`, `DEL key:${n}`, `LPUSH biglist front${n}`],
      ...[`HDEL bighash f${n * 7}`, `HSET bighash late${n} v`, `ZINCRBY bigzset 0.1 m${n * 11}`],
    ),
  ).flat(),
  ['FUNCTION', 'LOAD', library],
  [
    'EVAL',
    'for i = 1, 50 do redis.call("RPUSH", KEYS[1], math.random(1000), cjson.encode({i / 3})) end',
    ...words('1 scripted'),
  ],
  [
    'EVAL',
    'redis.call("SET", KEYS[2], table.concat(redis.call("HKEYS", KEYS[1]), ","))',
    ...words('2 bighash {bighash}order'),
  ],
  ...commands(
    'SPOP bigset 40',
    'ZPOPMIN bigzset 5',
    'JSON.NUMINCRBY doc $.price 0.1',
    'JSON.DEL bigdoc $.items[3]',
    'BF.ADD seen late',
    'SET key:200 newer IFEQ value-200',
    'DELEX key:201 IFEQ value-201',
    'XADD receipts IDMP shop m1 * n 1',
    'FT.ALTER items SCHEMA ADD colour TAG',
    'FT.CREATE docs ON JSON PREFIX 1 doc SCHEMA $.price AS price NUMERIC',
    'FT.CREATE dropped SCHEMA a TAG',
    'FT.DROPINDEX dropped',
    'DEL item:1',
    'FT.SYNUPDATE items g1 sprinting',
    'FT.CREATE points PREFIX 1 point: SCHEMA v VECTOR SVS-VAMANA 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2',
    'HSET point:1 v AAAA',
    'FT.SUGADD titles run1 20 INCR',
    'FT.SUGDEL titles run9',
    'FT.CONFIG SET TIMEOUT 60000',
    'CONFIG UNSET timeout',
    ...['MULTI', 'ONCE both EX 86400', 'INCR {pair}a', 'INCR {pair}b', 'EXEC'],
    'LMOVEM biglist {biglist}moved LEFT RIGHT COUNT 5 BULK',
    'ZMOVE bigzset {bigzset}moved MAX COUNT 5',
    'ZMOVEMEMBER bigzset {bigzset}moved MEMBERS 2 m500 absent',
    ...['HIMPORT PREPARE row a b', 'HIMPORT SET imported row 1 2'],
    ...['MULTI', 'INCR {pair}c', 'EXEC IFEQ {pair}b 1'],
    ...['MULTI', 'INCR {pair}c', 'EXEC NX {pair}b'],
    'CONFIG SET maxmemory-policy volatile-lrm',
    'ZMOVEMEMBER bigzset {bigzset}moved MEMBERS 1 m501 NX',
    'XREADGROUP GROUP g c3 MAXSIZE 50 STREAMS stream >',
  ),
  // Since the eighth revision, the scripts of one entry see different times.
  ...times(3, () => noteTime),
  ...withTokens('late'),
  selectOther,
  // Only the fourth revision records these.
  ...commands(
    'DEL order:1',
    'HSET order:10 state open',
    `XREADGROUP GROUP billing c2 COUNT 2 STREAMS ${feed} >`,
    'FEED CREATE later PREFIX order: EVENTS del MAXAGE 0',
    'DEL order:2',
  ),
];

/** The digest covers all values. The other questions reach what it lacks, or read single pieces. */
export function questionsFor(nodes: { shards: number; isRestored: boolean }): Question[] {
  const ofData = commands(
    'DBSIZE',
    'XPENDING stream g',
    'HPEXPIRETIME hash FIELDS 1 f1',
    'HPEXPIRETIME bighash FIELDS 1 f700',
    'PEXPIRETIME late',
    'HMGET bighash f7 f8 f1499 late3',
    'SCARD bigset',
    'SMISMEMBER bigset m1 m750 m1500 absent',
    'ZRANGE bigzset 700 702 WITHSCORES',
    'ZRANK bigzset m77',
    'LINDEX biglist 900',
    'XRANGE bigstream 250 251',
    'XLEN receipts',
    'JSON.GET doc',
    'JSON.GET bigdoc $.items[3]',
    'BF.MEXISTS seen i1 i599 late absent',
    'BF.CARD seen',
    'FT._LIST',
    'FT.SEARCH shop runs SORTBY price DESC LIMIT 0 2',
    'FT.SEARCH items @colour:{c1} NOCONTENT',
    'FT.SEARCH docs * NOCONTENT',
    `EVALSHA ${createHash('sha1').update(script).digest('hex')} 1 key:100`,
    'FCALL_RO size 1 biglist',
    'FCALL_RO length 1 list',
    'FT.SEARCH items jogging LIMIT 0 0',
    'FT.SEARCH items sprinting LIMIT 0 0',
    'FT.SEARCH zones katze NOCONTENT WITHSCORES SCORER DOCSCORE',
    'FT.SUGLEN titles',
    'FT.SUGGET titles run MAX 9 WITHPAYLOADS',
    'CONFIG GET notify-keyspace-events',
    'CONFIG GET hash-max-listpack-entries',
    'CONFIG GET search-timeout',
    'CONFIG GET timeout',
    'CONFIG GET maxmemory-policy',
    'GET {pair}c',
    'HMGET imported a b',
    'LRANGE {biglist}moved 0 -1',
    'ZRANGE {bigzset}moved 0 -1',
    'CONFIG GET busy-reply-threshold',
    ...['times', 'sizes', 'arrived'].map((key) => `LRANGE ${key} 0 -1`),
    // The transaction has used this token.
    'ONCE both INCR {pair}a',
  );
  const search = (index: string, query: string, value: string): Command => [
    ...['FT.SEARCH', index, query, 'PARAMS', '2', 'p', value],
    ...words('DIALECT 2 NOCONTENT'),
  ];
  ofData.push(
    search('zones', '@area:[CONTAINS $p]', 'POINT(2.5 2.5)'),
    search('points', '*=>[KNN 1 @v $p]', 'AAAA'),
    ...withTokens('early'),
    ...withTokens('late'),
  );
  // A restore keeps the feeds and the names of their groups, and drops the records.
  const ofFeeds = nodes.isRestored
    ? commands('FEED LIST', `XGROUP DELCONSUMER ${feed} billing absent`)
    : commands(
        'FEED LIST',
        `XRANGE ${feed} - +`,
        `XPENDING ${feed} billing`,
        'XLEN __feed__:later',
      );
  const asReader = words('AUTH reader sample');
  return [
    ...times(nodes.shards, (n) => ({ ask: words('DEBUG DIGEST'), shard: n - 1 })),
    ...ofData.map((ask) => ({ ask })),
    ...commands('GET key:101', 'GET late').map((ask) => ({ ask, after: asReader })),
    ...ofFeeds.map((ask) => ({ ask, after: selectOther })),
  ];
}
