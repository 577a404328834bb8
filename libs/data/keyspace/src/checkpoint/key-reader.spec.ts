import { ChunkedString, HashValue, ListValue } from '@kiwi/datatypes';
import { describe, expect, it } from '@jest/globals';
import type { Database } from '../database.ts';
import { Keyspace } from '../keyspace.ts';
import { drawRest } from '../testing/memory-checkpoint.ts';
import type { Value } from '../value.ts';
import { KeyReader, LargeValue, largeValueOfPage } from './key-reader.ts';
import type { Page } from './keyspace-cut.ts';

function hashOf(fields: number): HashValue {
  const hash = new HashValue();
  for (let i = 0; i < fields; i++) hash.set(`field:${i}`, `value:${i}`);
  return hash;
}

function contentOf(value: Value): unknown {
  if (typeof value !== 'object') return value;
  if (value.type === 'string') return value.toString();
  const content: unknown[] = [];
  if (value.type === 'hash') value.forEach((text, field) => content.push([field, text]));
  if (value.type === 'list') value.forRange(0, value.size, (element) => content.push(element));
  return content.sort();
}

const values: readonly (readonly [database: number, key: string, value: Value])[] = [
  [0, 'text', 'hello'],
  [0, 'number', -5],
  [0, 'k'.repeat(300), 'a long key'],
  [0, 'longer text', 'x'.repeat(2000)],
  [3, 'long text', 'y'.repeat(400_000)],
  [3, 'small hash', hashOf(3)],
  [3, 'large hash', hashOf(3000)],
  [3, 'large list', new ListValue()],
];

function checkpointOf(): { header: Uint8Array; pages: Page[] } {
  const keyspace = new Keyspace();
  for (const [database, key, value] of values) {
    if (typeof value === 'object' && value.type === 'list') {
      for (let i = 0; i < 3000; i++) value.pushLast(`element:${i}`);
    }
    (keyspace.databases[database] as Database).put(key, value);
  }
  const chunked = new ChunkedString('z'.repeat(100_000));
  (keyspace.databases[3] as Database).putUntil('changed text', chunked, 5_000_000);
  const cut = keyspace.beginCut();
  return { header: cut.header, pages: drawRest(cut).map(([key, data]) => ({ key, data })) };
}

describe('The keys of a checkpoint', () => {
  it('are read page by page, and large values one by one', () => {
    const { header, pages } = checkpointOf();
    const reader = new KeyReader(header);
    const found = pages
      .filter(({ key }) => largeValueOfPage(key) === null)
      .flatMap((page) => [...reader.keysOf(page)]);
    reader.end();
    const read = found.map(({ database, key, deadlineMs, value }) => {
      const isLarge = value instanceof LargeValue;
      const own = pages.filter((page) => isLarge && largeValueOfPage(page.key) === value.id);
      const whole = isLarge ? reader.readLargeValue(value, own.reverse()) : value;
      return [database, key, deadlineMs, contentOf(whole)];
    });
    const expected = [
      ...values.map(([database, key, value]) => [database, key, null, contentOf(value)]),
      [3, 'changed text', 5_000_000, 'z'.repeat(100_000)],
    ];
    const byKey = (a: readonly unknown[], b: readonly unknown[]) =>
      String(a[1]) < String(b[1]) ? -1 : 1;
    expect(read.sort(byKey)).toEqual(expected.sort(byKey));
    expect(found.filter(({ value }) => value instanceof LargeValue)).toHaveLength(4);
  });

  it('are not accepted when a page is missing', () => {
    const { header, pages } = checkpointOf();
    const reader = new KeyReader(header);
    for (const page of pages.filter(({ key }) => key.startsWith('k')).slice(1)) {
      for (const key of reader.keysOf(page)) expect(key.database).toBeLessThan(16);
    }
    expect(() => reader.end()).toThrow(/The checkpoint cannot be read: .* keys instead of/);
  });
});
