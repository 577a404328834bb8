import { expect, it } from '@jest/globals';
import { growthBetween } from './comparison.ts';
import type { Figures } from './comparison.ts';

const growth = (early: Figures, late: Figures) =>
  growthBetween(new Map([['node 1', early]]), new Map([['node 1', late]]));

it('accepts figures that fall, or rise by up to their tolerance', () => {
  expect(growth({ heap: 9e6, descriptors: 30 }, { heap: 1e6, descriptors: 34 })).toEqual([]);
});

it('names each measure that has grown beyond its tolerance', () => {
  const early = { heap: 9e6, descriptors: 30, files: 9 };
  expect(growth(early, { heap: 13e6, descriptors: 35, files: 9 })).toEqual([
    'heap of node 1 has grown from 9000000 to 13000000 bytes, beyond 11097152',
    'descriptors of node 1 has grown from 30 to 35 open, beyond 34',
  ]);
});

it('allows a restart a share of its earlier CPU time, which depends on the machine', () => {
  expect(growth({ restart: 2000 }, { restart: 3100 })).toEqual([]);
  expect(growth({ restart: 200 }, { restart: 401 })).toHaveLength(1);
});

it('does not let one process make up for another', () => {
  const sample = (a: number, b: number) =>
    new Map(Object.entries({ a: { series: a }, b: { series: b } }));
  expect(growthBetween(sample(100, 100), sample(50, 150))).toEqual([
    expect.stringContaining('series of b'),
  ]);
});

it('fails for a figure that is missing or is no number', () => {
  expect(growth({ heap: 1 }, {})).toHaveLength(1);
  expect(growth({ heap: NaN }, { heap: 1 })).toHaveLength(1);
  expect(growthBetween(new Map([['node 1', { heap: 1 }]]), new Map())).toHaveLength(1);
});
