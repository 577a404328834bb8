import { describe, expect, it } from '@jest/globals';
import { murmurHash64 } from '../hyperloglog/murmur-hash.ts';
import type { Part } from '../part/part.ts';
import { BloomFilter, BloomProbes } from './bloom-filter.ts';
import {
  bloomLayersMax,
  bloomTotal,
  decodeBloomHeader,
  encodeBloomHeader,
} from './bloom-layout.ts';
import type { BloomLayer, BloomLayout } from './bloom-layout.ts';
import { newBloomLayout, nextBloomLayer } from './bloom-sizing.ts';

const layoutOf = (capacity: number, rate: number, expansion: number) =>
  newBloomLayout(capacity, rate, expansion) as BloomLayout;

describe('a Bloom filter', () => {
  it.each([
    { rate: 0.25, capacity: 5_000, expansion: 0, items: 5_000 },
    { rate: 0.01, capacity: 5_000, expansion: 0, items: 5_000 },
    { rate: 0.001, capacity: 10, expansion: 0, items: 10 },
    { rate: 0.01, capacity: 100, expansion: 2, items: 25_500 },
    { rate: 0.01, capacity: 1, expansion: 2, items: 4_095 },
    { rate: 0.02, capacity: 10, expansion: 1, items: 600 },
  ])('holds its items, and keeps its rate: %j', ({ rate, capacity, expansion, items }) => {
    const filter = new BloomFilter(layoutOf(capacity, rate, expansion));
    const added = Array.from({ length: items }, (_, i) => `item ${i}`);
    for (const item of added) filter.add(item);
    expect(added.filter((item) => !filter.has(item))).toEqual([]);
    let falsePositives = 0;
    for (let i = 0; i < 200 / rate; i++) if (filter.has(`other ${i}`)) falsePositives++;
    expect(falsePositives).toBeLessThanOrEqual(200);
  });

  it('finds the positions that 64-bit arithmetic gives, in the largest layers too', () => {
    const whole = ({ upper, lower }: { upper: number; lower: number }) =>
      (BigInt(upper) << 32n) | BigInt(lower);
    for (let n = 0; n < 300; n++) {
      const item = `${n}`.repeat(n % 9);
      const first = whole(murmurHash64(item, 0x5bd1e995, 0xc6a4a793));
      const step = whole(murmurHash64(item, Number(first % 2n ** 32n), Number(first >> 32n)));
      const i = n * 200;
      const bits = 4e9 - 13_333_328 * n;
      const expected = BigInt.asUintN(64, first + BigInt(i) * step) % BigInt(bits);
      expect(new BloomProbes(item).at(i, bits)).toBe(Number(expected));
    }
  });

  it('changes only some parts when it gets an item', () => {
    const filter = new BloomFilter(layoutOf(1_000_000, 0.01, 2));
    for (let i = 0; i < 1_000; i++) filter.add(`item ${i}`);
    const touched = new Set<Part>();
    filter.trackBy({ epoch: 1, touch: (_, part) => void touched.add(part) });
    filter.add('another');
    expect(filter.partCount).toBeGreaterThan(300);
    expect(touched.size).toBe(1 + (filter.layers[0] as BloomLayer).hashes);
  });

  it('has a copy of its own', () => {
    const filter = new BloomFilter(layoutOf(5_000, 0.01, 2));
    filter.add('both');
    const copy = filter.clone();
    expect(copy.read(0, copy.length)).toBe(filter.read(0, filter.length));
    copy.add('copy');
    expect([filter.has('copy'), bloomTotal(filter.layers, 'count')]).toEqual([false, 1]);
  });

  it.each([
    [1, 0.25, 1],
    [1, 1e-300, 1],
    [100, 0.01, 2],
    [1, 0.01, 32_768],
  ])('scales only as far as it can be stored: %d items, %d, %d', (capacity, rate, expansion) => {
    const layers = [...layoutOf(capacity, rate, expansion).layers];
    const layout = { expansion, layers };
    for (let next = nextBloomLayer(layout); next !== null; next = nextBloomLayer(layout)) {
      layers.push(next);
    }
    expect(layers.length).toBeLessThanOrEqual(bloomLayersMax);
    expect(decodeBloomHeader(encodeBloomHeader(layout))).toEqual(layout);
  });
});
