import { getHeapCodeStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from '@jest/globals';
import { finish } from '@kiwi/keyspace';
import { readDocument } from '../documents/read-document.ts';
import { Dice } from '../testing/dice.ts';
import { hashOf, SampleIndex } from '../testing/sample-index.ts';
import { SearchIndex } from './search-index.ts';

function memoryInUse(): { heap: number; buffers: number } {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // After some collections, the heap seems a page larger, so the lowest of several readings counts.
  const heaps = Array.from({ length: 6 }, () => {
    collect();
    const { heapUsed } = process.memoryUsage();
    // V8 compiles and drops code at times of its own, and that is no memory of an index.
    const code = getHeapCodeStatistics();
    return heapUsed - code.code_and_metadata_size - code.bytecode_and_metadata_size;
  });
  // V8 frees array buffers in the background, and the later collections have waited for that.
  return { heap: Math.min(...heaps), buffers: process.memoryUsage().arrayBuffers };
}

const wordsOf = (dice: Dice, count: number) =>
  dice.list(count, count, () => `w${dice.below(1 + dice.below(30_000))}ing`).join(' ');

type Shape = [string, string, number, (i: number, dice: Dice) => Record<string, string>];

const shapes: Shape[] = [
  ['short texts', 'a TEXT SORTABLE', 20_000, (_, dice) => ({ a: wordsOf(dice, 10) })],
  ['long texts', 'a TEXT NOSTEM', 100, (_, dice) => ({ a: wordsOf(dice, 5000) })],
  ['tags', 'a TAG b TAG', 50_000, (i) => ({ a: `identifier:${i}`, b: `x${i % 7},y${i % 100}` })],
  [
    'numbers and places',
    'a NUMERIC b GEO',
    50_000,
    (i, dice) => ({ a: `${i}`, b: `${dice.below(1800) / 10},${dice.below(800) / 10}` }),
  ],
];

describe('the memory of an index', () => {
  // Compiled code may hold the indexes of one case into the next, and would free them there.
  const kept: SearchIndex[] = [];

  it.each(shapes)('with %s is as it says, off the heap, and returns', (_, schema, count, make) => {
    const { definition } = new SampleIndex(schema);
    const dice = new Dice(1);
    const write = (index: SearchIndex, i: number, isDeleted = false) => {
      const content = isDeleted ? null : finish(readDocument(definition, hashOf(make(i, dice))));
      finish(index.update(`document:${i}`, content));
      if (index.needsCompaction) finish(index.compact());
    };
    // What V8 learns about the code takes heap too.
    const warm = new SearchIndex(definition, 1);
    for (let i = 0; i < count / 5; i++) write(warm, i % (count / 10));
    for (let i = 0; i < count / 10; i++) write(warm, i, true);
    const before = memoryInUse();
    const index = new SearchIndex(definition, 1);
    kept.push(warm, index);
    const expectTruth = () => {
      const now = memoryInUse();
      const buffers = now.buffers - before.buffers;
      // V8 drops what earlier specs have left meanwhile, so the heap can seem to shrink.
      const heap = Math.max(0, now.heap - before.heap);
      expect(index.bytes).toBeGreaterThan(0.98 * (buffers + heap) - 500_000);
      expect(index.bytes).toBeLessThan(1.1 * buffers + 200_000);
      expect(heap).toBeLessThan(0.1 * buffers + 500_000);
      return index.bytes;
    };
    for (let i = 0; i < count; i++) write(index, i);
    const full = expectTruth();
    for (let i = 0; i < count; i++) if (i % 4 !== 0) write(index, i, true);
    expect(expectTruth()).toBeLessThan(0.75 * full);
    for (let i = 0; i < count; i += 4) write(index, i, true);
    expect(expectTruth()).toBeLessThan(1_500_000);
  });
});
