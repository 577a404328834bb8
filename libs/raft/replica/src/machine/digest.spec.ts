import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { codecOf } from './codec.ts';
import { digestOf } from './digest.ts';

const values = [
  ...[0, 1, 0.5, 2 ** 32, NaN, 1n, '', '1', null, undefined, true, 'true', new Date(1)],
  ...[[], [[]], [0], [1, 2], [2, 1], {}, { a: 'b' }, { b: 'a' }, { a: 1, b: 2 }, { a: 2, b: 1 }],
  ...[
    new Map(),
    new Map([[1, 2]]),
    new Map([[2, 1]]),
    new Set(),
    new Set([1]),
    Buffer.of(),
    Buffer.of(0),
  ],
  ...['é', '\ud83d', '\ud83e'].map((letter) => letter.repeat(99)),
];

it('tells similar values apart', () => {
  expect(new Set(values.map(digestOf)).size).toBe(values.length);
});

it('is the same in every release of Kiwi and Node.js', () => {
  expect(digestOf(values)).toBe(-933_895_080);
});

it('survives a snapshot', async () => {
  const codec = codecOf('state');
  const kinds = { withBigInt: true, withMap: true, withSet: true, withNullPrototype: true };
  const isKept = (value: unknown) =>
    digestOf(codec.decode(codec.encode(value))) === digestOf(value);
  await fc.assert(fc.property(fc.anything(kinds), isKept), { seed: 1, numRuns: 300 });
});

it('ignores the order of keys, and whether equal objects are shared', () => {
  const shared = { n: 0 };
  expect(digestOf({ a: shared, b: shared, c: new Set([1, 2]) })).toBe(
    digestOf({ c: new Set([2, 1]), b: { n: -0 }, a: { n: 0, gone: undefined } }),
  );
});

it.each([3, 2000])('digests a ring of %d objects from wherever it is entered', (length) => {
  const ring = Array.from({ length }, (_, id) => ({ id, next: {} }));
  for (const link of ring) link.next = ring[(link.id + 1) % length] ?? {};
  const digest = digestOf({ a: ring[0], b: ring[1] });
  expect(digestOf({ b: ring[1], a: ring[0] })).toBe(digest);
  Object.assign(ring.at(-1) ?? {}, { next: ring[1] });
  expect(digestOf({ a: ring[0], b: ring[1] })).not.toBe(digest);
});
