import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { isLower, NeedTree } from './need-tree.ts';
import type { Ordered } from './need-tree.ts';

it('finds what a search of all items finds', () => {
  const random = new SeededRandom(1);
  const tree = new NeedTree<Ordered, number>(isLower);
  const items = Array.from({ length: 60 }, (_, i) => ({ order: i + 1 }));
  const needs = new Map<Ordered, number>();
  for (let step = 0; step < 2000; step++) {
    const item = random.pick(items);
    if (random.chance(0.4)) {
      tree.delete(item);
      needs.delete(item);
    } else {
      needs.set(item, random.below(100));
      tree.set(item, needs.get(item) ?? 0);
    }
    const offer = random.below(30);
    const after = random.below(60);
    const first = items.find((one) => one.order > after && (needs.get(one) ?? Infinity) <= offer);
    expect(tree.first((need) => need <= offer, after)).toBe(first);
    expect(tree.least ?? Infinity).toBe(Math.min(...needs.values()));
  }
});

it('asks few of the items that need more', () => {
  const tree = new NeedTree<Ordered, number>(isLower);
  for (let order = 1; order <= 10_000; order++) tree.set({ order }, 10_001 - order);
  let questions = 0;
  expect(tree.first((need) => (questions++, need <= 1))).toEqual({ order: 10_000 });
  expect(questions).toBeLessThan(100);
});
