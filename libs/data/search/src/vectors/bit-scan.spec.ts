import { describe, expect, it } from '@jest/globals';
import { finish } from '@kiwi/keyspace';
import { dot } from './distance.ts';
import type { VectorShape } from './distance.ts';
import { Rotation } from './rotation.ts';
import { ModelledField, noise, ordered } from './testing/modelled-field.ts';

const dimensions = 90;
const hnsw = (metric: VectorShape['metric']): VectorShape =>
  ({ algorithm: 'HNSW', elementType: 'FLOAT32', dimensions, metric }) as const;

/** Vectors that lie in groups, with an offset that all of them share. */
function source(groups: number, spread: number, offset: number): () => number[] {
  const next = noise(groups);
  const middles = Array.from({ length: groups }, () => Array.from({ length: dimensions }, next));
  let made = 0;
  return () =>
    (middles[made++ % groups] as number[]).map((value) => offset + value + spread * next());
}

function filled(
  metric: VectorShape['metric'],
  vector: () => number[],
  count = 3000,
): ModelledField {
  const model = new ModelledField(hnsw(metric), 1 << 16);
  for (let document = 0; document < count; document++) model.add(document, vector());
  finish(model.field.setCentre(finish(model.field.proposeCentre())));
  return model;
}

describe('the bit scan', () => {
  const kinds = {
    groups: [50, 0.7, 0],
    'a large common offset': [50, 0.7, 5],
    'an offset that the copies cannot resolve': [50, 0.7, 2000],
    'noise without structure': [1, 10, 0],
    'groups of near duplicates': [2, 0.01, 0],
  } as const;

  describe.each(['COSINE', 'IP', 'L2'] as const)('with %s', (metric) => {
    it.each(Object.entries(kinds))('finds the nearest among %s', (_, [groups, spread, offset]) => {
      const vector = source(groups, spread, offset);
      const model = filled(metric, vector);
      let found = 0;
      for (let round = 0; round < 5; round++) {
        const query = model.query(vector(), (document) => document % 7 !== round);
        const last = model.plainNearest(query, 10).at(-1)?.distance as number;
        found += model
          .nearest(query, 10)
          .slice(0, 10)
          .filter(({ distance }) => distance <= last).length;
      }
      expect(found).toBeGreaterThanOrEqual(49);
    });
  });

  it('looks at fewer documents than the exact scan', () => {
    const vector = source(100, 0.5, 1);
    const model = filled('COSINE', vector, 6000);
    // The exact scan asks such a filter about every document.
    const query = model.query(vector(), (document) => document % 4 > 0);
    let asked = 0;
    const has = (document: number): boolean => ++asked > 0 && query.filter.has(document);
    model.nearest({ ...query, filter: { ...query.filter, has } }, 10);
    expect(asked).toBeLessThan(4000);
  });

  it('gives the same results whatever the order of writes, and whenever the centre came', () => {
    const vector = source(1, 10, 0);
    const first = filled('L2', vector, 2500);
    const centre = finish(first.field.proposeCentre());
    const second = new ModelledField(hnsw('L2'), 1 << 15);
    const sketching = second.field.setCentre(centre);
    for (const [document, vectors] of [...first.originals].reverse()) {
      second.add(document, ...vectors);
      second.add(document + 5000, vector(), vector());
      if (document % 3 === 0) second.remove(document + 5002);
      if (document === 1000) sketching.next();
    }
    for (let document = 5000; document < 7500; document++) second.remove(document);
    for (let round = 0; round < 20; round++) {
      const from = vector();
      first.loads = 0;
      second.loads = 0;
      expect(second.nearest(second.query(from), 10)).toEqual(first.nearest(first.query(from), 10));
      expect(second.loads).toBe(first.loads);
    }
  });

  it('keeps all ties, also at its cut, and finds zero vectors', () => {
    const vector = source(50, 0.7, 0);
    const model = filled('COSINE', vector);
    const twin = vector();
    for (let document = 4000; document < 4300; document++) model.add(document, twin);
    expect(model.nearest(model.query(twin), 1)).toHaveLength(300);
    const opposite = filled('COSINE', source(50, 0.7, 3));
    opposite.add(4000, Array(dimensions).fill(0));
    expect(opposite.nearest(opposite.query(Array(dimensions).fill(-1)), 1)).toEqual([
      { document: 4000, distance: 1 },
    ]);
  });

  it('counts a document with many near vectors once', () => {
    const vector = source(50, 0.7, 0);
    const model = filled('L2', vector);
    const near = vector();
    model.add(
      4000,
      ...Array.from({ length: 400 }, (_, at) => near.map((value) => value + at / 1e4)),
    );
    const query = model.query(near);
    expect(model.nearest(query, 5)).toEqual(model.plainNearest(query, 5));
  });

  it('starts again if another centre comes between its steps', () => {
    const vector = source(1, 10, 0);
    const model = filled('L2', vector, 9000);
    const query = model.query(vector());
    const steps = model.field.nearest(query, 40);
    expect(steps.next().done).toBe(false);
    finish(model.field.setCentre('\0\0\x80\x42'.repeat(dimensions)));
    expect(ordered(finish(steps))).toEqual(model.nearest(query, 40));
  });

  it('asks for a centre from 10,000 vectors on, and stays exact with an unusable one', () => {
    const model = new ModelledField(hnsw('IP'), 1 << 20);
    const vector = source(1, 1, 0);
    for (let document = 0; document < 9999; document++) model.add(document, vector());
    expect(model.field.wantsCentre).toBe(false);
    model.add(9999, vector());
    expect(model.field.wantsCentre).toBe(true);
    finish(model.field.setCentre('\xff'.repeat(4 * dimensions)));
    expect(model.field.wantsCentre).toBe(false);
    const query = model.query(vector());
    expect(model.nearest(query, 10)).toEqual(model.plainNearest(query, 10));
  });
});

describe('the rotation', () => {
  type Pair = Record<'plain' | 'rotated', Float64Array>;

  it.each([64, 96, 128, 384])('keeps the length of %d dimensions, and spreads it', (width) => {
    const integers = new Int8Array(width);
    integers[width - 1] = 2;
    const { numbers } = new Rotation(new Float64Array(width)).restOf(integers, 0.5);
    expect(Math.hypot(...numbers)).toBeCloseTo(1, 6);
    expect(Math.max(...numbers.map(Math.abs))).toBeLessThan(0.5);
  });

  it.each([64, 96, 32_768])('keeps the products of %d dimensions around its centre', (width) => {
    const next = noise(width);
    const centre = Float64Array.from({ length: width }, next);
    const rotation = new Rotation(centre);
    const other = new Rotation(new Float64Array(64));
    const [a, b] = [0, 1].map(() => {
      const integers = Int8Array.from({ length: width }, () => 40 * next());
      const plain = centre.map((middle, at) => (integers[at] as number) / 32 - middle);
      other.restOf(new Int8Array(64), 1);
      const { numbers, signs, ...sums } = rotation.restOf(integers, 1 / 32);
      const bits = Array.from(numbers, (_, at) => ((signs[at >> 3] as number) >> (at & 7)) & 1);
      expect(bits).toEqual(Array.from(numbers, (number) => Number(number > 0)));
      const magnitudes = numbers.reduce((sum, number) => sum + Math.abs(number), 0);
      expect(sums.magnitudes / magnitudes).toBeCloseTo(1, 4);
      expect(sums.squares / dot(plain, plain)).toBeCloseTo(1, 4);
      expect(sums.alongCentre / dot(plain, centre)).toBeCloseTo(1, 4);
      return { plain, rotated: Float64Array.from(numbers) };
    }) as [Pair, Pair];
    expect(dot(a.rotated, b.rotated) / dot(a.plain, b.plain)).toBeCloseTo(1, 4);
  });
});
