import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { finish } from '@kiwi/keyspace';
import type { VectorShape } from './distance.ts';
import { createVectorField } from './scanned-field.ts';
import { segmentSizes } from './segment.ts';
import { ModelledField, noise, ordered } from './testing/modelled-field.ts';

const metrics = ['COSINE', 'IP', 'L2'] as const;
const flat = (metric: VectorShape['metric'], dimensions: number): VectorShape =>
  ({ algorithm: 'FLAT', elementType: 'FLOAT32', dimensions, metric }) as const;

/** The range of each type, as far as the cases use it. */
const magnitudes = {
  FLOAT32: [0, 1e-42, 1e-22, 1e-14, 0.01, 1, 1, 1, 1e14, 1e19, 1e37],
  FLOAT64: [0, 1e-320, 1e-170, 1e-14, 1, 1, 1, 1e15, 1e160, 1e307],
  FLOAT16: [0, 1e-6, 1, 1, 5000],
  BFLOAT16: [0, 1e-39, 1, 1, 1e37],
  INT8: [0, 1, 15],
  UINT8: [0, 1, 15],
};

const cases = fc.record({
  shape: fc.record({
    algorithm: fc.constantFrom('FLAT', 'HNSW'),
    elementType: fc.constantFrom(...(Object.keys(magnitudes) as (keyof typeof magnitudes)[])),
    dimensions: fc.constantFrom(1, 2, 3, 31, 32, 33, 70),
    metric: fc.constantFrom(...metrics),
  }),
  seed: fc.nat(),
  /** Whether vectors differ in magnitude, have few values and so tie, or lie close together. */
  style: fc.constantFrom('mixed', 'plain', 'ties', 'close'),
  /** A document and its new number of vectors. */
  changes: fc.array(fc.tuple(fc.nat(90), fc.constantFrom(0, 0, 1, 1, 1, 3)), {
    maxLength: 150,
    size: 'max',
  }),
  count: fc.integer({ min: 1, max: 12 }),
  passing: fc.constantFrom(15, 14, 7, 1),
});

describe('the exact scan', () => {
  it('finds what a plain scan finds, for every type, metric and magnitude', async () => {
    await fc.assert(
      fc.property(cases, ({ shape, seed, style, changes, count, passing }) => {
        const next = noise(seed);
        const sizes = magnitudes[shape.elementType];
        const elements = {
          mixed: next,
          plain: next,
          ties: () => Math.round(next() / 2),
          close: () => 1 + next() * 1e-6,
        };
        const vector = (): number[] => {
          const choice = style === 'mixed' ? Math.floor(Math.abs(next()) * 1e6) : seed;
          const size = sizes[choice % sizes.length] as number;
          return Array.from({ length: shape.dimensions }, () => size * elements[style]());
        };
        const model = new ModelledField(shape);
        for (const [document, vectors] of changes) {
          model.remove(document);
          if (vectors > 0) model.add(document, ...Array.from({ length: vectors }, vector));
        }
        const query = model.query(vector(), (document) => document % 15 < passing);
        const nearest = model.plainNearest(query, count);
        expect(model.nearest(query, count)).toEqual(nearest);
        const within = finish(model.field.within(query, nearest.at(-1)?.distance ?? 1));
        expect(within).toEqual(nearest.toSorted((a, b) => a.document - b.document));
      }),
      { numRuns: 400 },
    );
  });

  it.each(metrics)('loads few originals beyond the winners, with %s', (metric) => {
    const model = new ModelledField(flat(metric, 96), 1 << 16);
    const next = noise(1);
    for (let document = 0; document < 2000; document++) {
      model.add(document, Array.from({ length: 96 }, next));
    }
    const query = model.query(Array.from({ length: 96 }, next));
    expect(model.nearest(query, 10)).toEqual(model.plainNearest(query, 10));
    expect(model.loads).toBeLessThan(25);
  });

  it('announces each original before it loads it, so that those on disk block nobody', () => {
    const model = new ModelledField(flat('L2', 8));
    const next = noise(3);
    for (let document = 0; document < 500; document++) {
      model.add(document, Array.from({ length: 8 }, next));
    }
    const query = model.query(Array.from({ length: 8 }, next));
    let announced: readonly number[] = [];
    function* prefetch(documents: readonly number[]) {
      yield;
      announced = documents;
    }
    const load = (document: number) => (announced.includes(document) ? query.load(document) : []);
    expect(model.nearest({ ...query, load, prefetch }, 150)).toEqual(
      model.plainNearest(query, 150),
    );
  });

  it('does not overflow with the most dimensions', () => {
    const model = new ModelledField(flat('IP', 32_768));
    [1, -1, 0.5].forEach((value, document) => model.add(document, Array(32_768).fill(value)));
    expect(model.nearest(model.query(Array(32_768).fill(1)), 1)).toEqual([
      { document: 0, distance: -32_767 },
    ]);
  });

  it('misses nothing while other documents go and come between its steps', () => {
    const model = new ModelledField(flat('L2', 2), 1 << 16);
    const next = noise(2);
    for (let document = 0; document < 45_000; document++) model.add(document, [next(), next()]);
    const query = model.query([0, 0], (document) => document % 2 === 0);
    const expected = model.plainNearest(query, 300);
    const steps = model.field.nearest(query, 300);
    let step = steps.next();
    let gone = 1;
    for (; step.done !== true; step = steps.next()) {
      for (const end = gone + 30_000; gone < end; gone += 2) model.remove(gone);
      model.add(100_000 + gone, [0, 0]);
    }
    expect(gone).toBeGreaterThan(45_000);
    expect(ordered(step.value)).toEqual(expected);
  });

  it('puts a vector that is not finite last', () => {
    const model = new ModelledField(flat('L2', 2));
    [
      [NaN, 0],
      [Infinity, 0],
      [3, 4],
    ].forEach((vector, document) => model.add(document, vector));
    expect(model.nearest(model.query([0, 0]), 2).map(({ distance }) => distance)).toEqual([
      25,
      Infinity,
    ]);
    expect(model.nearest(model.query([0, 0]), 3)).toContainEqual({ document: 0, distance: NaN });
  });
});

describe('a vector field', () => {
  it('reuses the space of removed vectors, and gives it back', () => {
    const field = createVectorField(flat('IP', 1024));
    const vector = '\0'.repeat(4096);
    for (let document = 0; document < 8000; document++) field.add(document, [vector]);
    const { bytes } = field;
    expect(bytes / 8000).toBeGreaterThan(1024);
    expect(bytes / 8000).toBeLessThan(1100);
    for (let document = 0; document < 1000; document++) {
      field.remove(document);
      field.add(document, [vector]);
    }
    expect(field.bytes).toBe(bytes);
    for (let document = 10; document < 8000; document++) field.remove(document);
    expect(field.bytes).toBeLessThan(bytes / 25);
  });

  it('needs no WebAssembly memory while it is small, of which a process gets about 13,000', () => {
    const sizes = { ...segmentSizes, first: 0 };
    const fields = Array.from({ length: 14_000 }, () => createVectorField(flat('L2', 2), sizes));
    for (const field of fields) field.add(0, [[1, 2]]);
    expect(fields.every(({ size }) => size === 1)).toBe(true);
  });

  it('fails a query, and gives no part of its result, if it is released meanwhile', () => {
    const model = new ModelledField(flat('L2', 1));
    for (let document = 0; document < 500; document++) model.add(document, [1]);
    const steps = model.field.nearest(model.query([0]), 1);
    expect(steps.next().done).toBe(false);
    model.field.release();
    expect(() => finish(steps)).toThrow('released');
  });

  it('refuses a vector of another length, and stays as it was', () => {
    const field = createVectorField(flat('IP', 2));
    expect(() => field.add(0, ['1234'])).toThrow('the length 4, but its field needs 8');
    expect(field.size).toBe(0);
  });
});
