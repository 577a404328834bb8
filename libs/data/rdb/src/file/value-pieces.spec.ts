import { describe, expect, it } from '@jest/globals';
import { HashValue, ListValue, SetValue, SortedSetValue } from '@kiwi/datatypes';
import type { Value } from '@kiwi/keyspace';
import { rdbTypes } from '../values/rdb-types.ts';
import { addingCalls } from './adding-calls.ts';
import { decodeValue } from './decode-value.ts';
import { RdbFileWriter } from './rdb-file-writer.ts';
import { RdbParser } from './rdb-parser.ts';
import type { RdbKey } from './rdb-record.ts';
import { piecesOf } from './value-pieces.ts';

const texts = Array.from({ length: 100 }, (_, i) => String(i).padEnd(100_000, '.'));

function filled<T extends Value>(value: T, add: (value: T, text: string, i: number) => void): T {
  texts.forEach((text, i) => add(value, text, i));
  return value;
}

const values = {
  hash: () => filled(new HashValue(), (hash, text, i) => hash.set(`f${i}`, text)),
  'hash with deadlines': () =>
    filled(new HashValue(), (hash, text, i) => {
      hash.set(`f${i}`, text);
      if (i % 3 === 0) hash.setDeadline(`f${i}`, 5000 - i);
    }),
  list: () => filled(new ListValue(), (list, text) => list.pushLast(text)),
  set: () => filled(new SetValue(), (set, text) => set.add(text)),
  'sorted set': () => filled(new SortedSetValue(), (set, text, i) => set.set(text, i / 7)),
};

function keysOf(value: Value, splitsValues: boolean): RdbKey[] {
  const writer = new RdbFileWriter();
  writer.key(3, 'large', value, 7000);
  writer.key(3, 'next', 'value', null);
  const file = Buffer.concat([writer.take(), writer.end()]);
  const parser = new RdbParser({ splitsValues });
  const keys: RdbKey[] = [];
  for (let at = 0; at < file.length; at += 65_537) {
    parser.feed(file.subarray(at, at + 65_537));
    for (let record = parser.next(); record !== null; record = parser.next()) {
      if (record.kind === 'key') keys.push(record);
    }
  }
  parser.end();
  return keys;
}

/** The words after the key, in short. */
const elementsOf = (...parts: readonly Value[]): string[] =>
  parts
    .flatMap((part) => addingCalls('key', part).flatMap((call) => call.slice(2)))
    .map((word) => `${word.slice(0, 20)} ${word.length}`);

describe('a parser that splits values', () => {
  it.each(Object.entries(values))('gives a large %s in pieces', (_, make) => {
    const value = make();
    const keys = keysOf(value, true);
    expect(keys.map(({ key, piece, deadlineMs }) => `${key} ${piece} ${deadlineMs}`)).toEqual([
      ...['large first 7000', 'large middle 7000', 'large last 7000'],
      'next undefined null',
    ]);
    const pieces = keys.slice(0, 3).map(decodeValue);
    expect(elementsOf(...pieces)).toEqual(elementsOf(value));
    const [whole] = keysOf(value, false) as [RdbKey];
    expect(elementsOf(...piecesOf(whole).map(decodeValue))).toEqual(elementsOf(value));
  });

  it('leaves a smaller value whole', () => {
    const set = new SetValue();
    for (const text of texts.slice(0, 20)) set.add(text);
    expect(keysOf(set, true).map(({ piece, offset }) => [piece, offset])).toEqual(
      keysOf(set, false).map(({ offset }) => [undefined, offset]),
    );
  });

  it('goes by the size that compressed strings will have', () => {
    // A string that claims a megabyte, of which the file has one byte.
    const element = 'c3' + '01' + '8000100000' + '00';
    const value = Buffer.from(`0a${element.repeat(10)}`, 'hex');
    const [next] = keysOf('', false) as [RdbKey];
    expect(piecesOf({ ...next, type: rdbTypes.set, value })).toHaveLength(3);
  });
});
