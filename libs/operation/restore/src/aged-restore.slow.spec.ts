import { PagedReader } from '@kiwi/backup';
import { AgedTarget } from '@kiwi/backup/testing';
import { expect, it } from '@jest/globals';
import { encodeClockEntry } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';
import { locate } from './locate.ts';
import type { RestorePoint } from './restore-point.ts';

const hours = 3 * 365 * 24;
const lastIndex = hours * 3600;
const endMs = 1_800_000_000_000;
const flushIndex = lastIndex - 1000;
const at = (index: number): RestorePoint => ({
  type: 'time',
  timeMs: endMs - (lastIndex - index) * 1000,
});

function dataOf(index: number, timeMs: number): Uint8Array {
  if (index !== flushIndex) return encodeClockEntry(timeMs);
  const origin = { node: 1, incarnation: 1, sequence: 1 };
  return batchEntry([{ db: 0, args: ['FLUSHALL'] }], origin, timeMs, 0);
}

it.each<[string, RestorePoint, number]>([
  ['its end', { type: 'end' }, lastIndex],
  ['a recent time', at(lastIndex - 5003), lastIndex - 5003],
  ['a time in its first day', at(10_002), 10_002],
  ['a time in its second year', at(40_000_001), 40_000_001],
  ['an old entry', { type: 'entry', index: 777_777 }, 777_777],
  ['a command', { type: 'position', index: flushIndex, commandCount: 0 }, flushIndex],
])('a backup of three years finds %s in a few hours of its log', async (_, point, index) => {
  const target = new AgedTarget({ clusterId: 'one', hours, endMs, dataOf });
  const reader = await PagedReader.open(target);
  const { checkpoint, log, cut } = await locate(reader, point);
  let reached = checkpoint.index;
  for await (const entries of reader.entries(log, checkpoint.index)) {
    const wanted = cut(entries);
    for (const entry of wanted) expect(entry.index).toBe(++reached);
    if (wanted.length < entries.length) break;
  }
  expect([checkpoint.index, reached]).toEqual([index - (index % 3600), index]);
  // It lists the checkpoints, and less than a day of 19 million log files.
  expect(target.counts.names - hours).toBeLessThan(17_280);
  expect(target.counts.lists).toBeLessThan(150);
});
