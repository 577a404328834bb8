import { HashValue, ListValue, SetValue, SortedSetValue, StreamValue } from '@kiwi/datatypes';
import type { Value } from '@kiwi/keyspace';
import { RdbFileWriter } from '../file/rdb-file-writer.ts';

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
