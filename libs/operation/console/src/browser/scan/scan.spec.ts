import { describe, expect, test } from '@jest/globals';
import { requestBytesMax } from '../console-data.ts';
import { deleteKeys } from './key-deletion.ts';
import type { DeletionOptions } from './key-deletion.ts';
import { matchArgument, patternOfPrefix } from './key-pattern.ts';
import { KeyScan } from './key-scan.ts';
import { PrefixCounts, totalsText } from './prefix-counts.ts';

const scanOf = (...pages: string[][]): KeyScan =>
  new KeyScan({ database: 0, pattern: '*', type: '' }, async (_database, _name, cursor) => [
    String((Number(cursor) + 1) % pages.length),
    pages[Number(cursor)] ?? [],
  ]);

test.each([
  ['a*[b]?:', 'a\\*\\[b\\]\\?:*'],
  ['\\x41:', '\\\\x41:*'],
  ['\xc3\xa4\n:', '\xc3\xa4\\\n:*'],
  ['\xff\\:', '\\\xff\\\\:*'],
])('the prefix %j is matched literally', (prefix, argument) => {
  expect(matchArgument(patternOfPrefix(prefix))).toBe(argument);
});

test('a scan repeats a failed batch, and splits long keys over requests', async () => {
  const keys = Array.from({ length: 10 }, (_, i) => String(i).padEnd(100_000, '\0'));
  const scan = scanOf(keys);
  await expect(scan.step(() => Promise.reject(new Error('lost')))).rejects.toThrow('lost');
  const batches: (readonly string[])[] = [];
  while (!scan.isComplete) await scan.step((batch) => void batches.push(batch));
  expect(batches.flat()).toEqual(keys);
  for (const batch of batches) expect(JSON.stringify(batch).length).toBeLessThan(requestBytesMax);
});

describe('a level of the tree', () => {
  test('has a bounded number of rows, and accounts for every key', () => {
    const counts = new PrefixCounts('a:');
    for (let i = 0; i < 12_000; i++) {
      for (const key of [`a:${i}`, `a:${i}:x`]) counts.add(key, 2);
      if (i >= 5_000) counts.add(`a:late:${i}`, 1);
    }
    const { prefixes, keys, rest } = counts.rows(new Set(['a:700:', 'a:11999:']));
    expect([prefixes.length, keys.length]).toEqual([101, 100]);
    expect(prefixes.at(-1)).toEqual(['a:late:', { keys: 7_000, bytes: 7_000, unmeasured: 0 }]);
    expect(rest).toEqual({ keys: 23_800, bytes: 47_600, unmeasured: 0 });
  });

  test.each([
    [0, true, '2 keys · 9\u202fB'],
    [0, false, '≥ 2 keys · ≥ 9\u202fB'],
    [1, true, '2 keys · ≥ 9\u202fB'],
    [2, true, '2 keys'],
  ])('marks partial figures: %i unmeasured, complete %j', (unmeasured, isComplete, text) => {
    expect(totalsText({ keys: 2, bytes: 9, unmeasured }, isComplete)).toBe(text);
  });
});

describe('a deletion', () => {
  const start = (
    scan: KeyScan,
    send: DeletionOptions['send'],
    { signal } = new AbortController(),
  ) => deleteKeys({ scan, send, signal, onProgress: () => undefined });

  test('tells deleted, missing, refused and unknown keys apart, and stops at an error', async () => {
    const errors = ['NOPERM no', 'CLUSTERDOWN down', 'INDETERMINATE late', 'ERR closed'];
    const replies = [1, 0, ...errors.map((error) => ({ error }))];
    expect(await start(scanOf([...'abcdef'], ['g']), async () => replies)).toBe(
      'Stopped after deleting 1 key. Skipped 1 key that you may not delete. ' +
        '2 more keys may have been deleted. Matching keys may remain. CLUSTERDOWN down',
    );
  });

  test('takes a lost request for an unknown outcome', async () => {
    const outcome = await start(scanOf(['a', 'b']), () => Promise.reject(new Error('Lost.')));
    expect(outcome).toMatch(/^Stopped .* 2 more keys may have been deleted\. .* Lost\.$/);
  });

  test('deletes nothing after a stop during the last SCAN', async () => {
    const stop = new AbortController();
    const outcome = start(scanOf(['a']), async () => [1], stop);
    stop.abort();
    expect(await outcome).toBe('Stopped after deleting 0 keys. Matching keys may remain.');
  });
});
