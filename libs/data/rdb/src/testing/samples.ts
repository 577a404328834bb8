import { HashValue, ListValue, SetValue, SortedSetValue, StreamValue } from '@kiwi/datatypes';
import type { Value } from '@kiwi/keyspace';
import { RdbFileWriter } from '../file/rdb-file-writer.ts';

/** Commands that create a value at the key `k`, for each encoding that Redis writes. */
export const sampleCommands: readonly (readonly [name: string, commands: string])[] = [
  ['an empty string', 'SET k ""'],
  ['a binary string', String.raw`SET k "\x00\xff\r\n"`],
  ['small integers', 'SET k -128'],
  ['a 16-bit integer', 'SET k 32767'],
  ['a 32-bit integer', 'SET k -2147483648'],
  ['a 64-bit integer', 'SET k 9223372036854775807'],
  ['an integer that is none', 'SET k 007'],
  ['a string that packs well', `SET k ${'abc'.repeat(3000)}`],
  ['a string that was changed in place', 'SETRANGE k 100000 end'],
  ['a small hash', String.raw`HSET k f v "" "" n 5 "\xff" -70000 big 4294967296`],
  ['a hash with long values', `HSET k f ${'v'.repeat(100)} g ${'w'.repeat(20_000)}`],
  ['a large hash', many('HSET k', 1500, (i) => `field:${i} ${i * 37}`)],
  ['a small list', String.raw`RPUSH k a "" 5 "\xff" -70000 9223372036854775807`],
  ['a list with long elements', `RPUSH k a ${'b'.repeat(9000)} c ${'d'.repeat(20_000)} e`],
  ['a large list', many('RPUSH k', 3000, (i) => `element:${i}`)],
  ['a set of small integers', 'SADD k 3 -1 32767 -32768 0'],
  ['a set of 32-bit integers', 'SADD k 5 -2147483648 2147483647 70000'],
  ['a set of 64-bit integers', 'SADD k 5 9223372036854775807 -9223372036854775808'],
  ['a set of many integers', many('SADD k', 600, (i) => String(i * 37))],
  [
    'a set that had many integers',
    `${many('SADD k', 513, String)}\n${many('SREM k', 510, String)}`,
  ],
  ['a small set', String.raw`SADD k a "" 5 "\xff" -70000 9223372036854775808 01`],
  ['a set with long members', `SADD k a ${'b'.repeat(65)} ${'c'.repeat(20_000)}`],
  ['a large set', many('SADD k', 3000, (i) => `member:${i}`)],
  ['a small sorted set', String.raw`ZADD k 1 a -2.5 "" 0.1 "\xff" inf 12345 -inf n 1e300 big 3 5`],
  ['a sorted set of times', 'ZADD k 1767225600000 a 1767225600000.5 b 9007199254740993 c'],
  ['a sorted set with a long member', `ZADD k 1 a 2 ${'b'.repeat(65)} 0.5 ${'c'.repeat(20_000)}`],
  [
    'a sorted set that had a long member',
    `ZADD k 1 a 2 ${'b'.repeat(65)}\nZREM k ${'b'.repeat(65)}`,
  ],
  ['a large sorted set', many('ZADD k', 3000, (i) => `${(i * 37) % 1000}.5 member:${i}`)],
  ['positions', 'GEOADD k 13.361389 38.115556 Palermo -180 -85.05112878 corner'],
  [
    'a stream',
    'XADD k 1-1 f v\nXADD k 1-2 f w\nXADD k 5-0 g x f y\nXADD k 18446744073709551615-3 a b',
  ],
  ['an empty stream', 'XADD k 5-1 f v\nXDEL k 5-1'],
  [
    'a stream with deleted entries',
    `${xadds(300)}\nXDEL k 7-0 8-0 250-0\nXTRIM k MINID 5-0\nXADD k 400-1 other field`,
  ],
  [
    'a stream with groups',
    `${xadds(20)}\nXGROUP CREATE k g 0\nXGROUP CREATE k h $ ENTRIESREAD 20\nXGROUP CREATE k empty 5-0\n` +
      'XREADGROUP GROUP g alice COUNT 3 STREAMS k >\nXREADGROUP GROUP g bob COUNT 4 STREAMS k >\n' +
      'XACK k g 2-0\nXGROUP CREATECONSUMER k h idle',
  ],
];

function many(command: string, count: number, item: (i: number) => string): string {
  return `${command} ${Array.from({ length: count }, (_, i) => item(i)).join(' ')}`;
}

function xadds(count: number): string {
  return Array.from({ length: count }, (_, i) => `XADD k ${i + 1}-0 name n${i} age ${i}`).join(
    '\n',
  );
}

/** A value of each type, small and large. */
export function sampleValues(): readonly (readonly [key: string, value: Value])[] {
  const numbers = Array.from({ length: 700 }, (_, i) => i);
  return [
    ['text', 'hello'],
    ['binary', '\x00\xff\r\n'],
    ['number', -70_000],
    ['long text', 'abc'.repeat(3000)],
    ['list', listOf(['a', '', '5', 'b'.repeat(9000)])],
    ['large list', listOf(numbers.map((i) => `element:${i}`))],
    ['integers', setOf(['3', '-1', '70000'])],
    ['large set', setOf(numbers.map((i) => `member:${i}`))],
    ['hash', hashOf([0, 1])],
    ['large hash', hashOf(numbers)],
    ['zset', zsetOf([1, 2.5])],
    ['large zset', zsetOf(numbers)],
    ['stream', stream()],
  ];
}

/** A file with these values in database 3. Every second key has a deadline. */
export function sampleFile(): Buffer {
  const writer = new RdbFileWriter();
  writer.aux('redis-ver', '7.0.0');
  const values = sampleValues();
  writer.sizes(3, values.length, values.length / 2);
  values.forEach(([key, value], i) => writer.key(3, key, value, i % 2 === 0 ? null : 5e12 + i));
  return Buffer.concat([writer.take(), writer.end()]);
}

function listOf(elements: readonly string[]): ListValue {
  const list = new ListValue();
  for (const element of elements) list.pushLast(element);
  return list;
}

function setOf(members: readonly string[]): SetValue {
  const set = new SetValue();
  for (const member of members) set.add(member);
  return set;
}

function hashOf(numbers: readonly number[]): HashValue {
  const hash = new HashValue();
  for (const i of numbers) hash.set(`field:${i}`, String(i * 37));
  return hash;
}

function zsetOf(scores: readonly number[]): SortedSetValue {
  const set = new SortedSetValue();
  for (const score of scores) set.set(`member:${score}`, score);
  return set;
}

function stream(): StreamValue {
  const value = new StreamValue();
  for (let i = 1; i <= 250; i++) value.append({ ms: i, seq: 0 }, ['field', `value:${i}`], 0);
  const group = value.createGroup('readers', { ms: 5, seq: 0 }, 5);
  const consumer = group.createConsumer('alice', 1000);
  group.addPending({ ms: 4, seq: 0 }, consumer, 1000, 2);
  return value;
}
