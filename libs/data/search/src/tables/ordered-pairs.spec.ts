import { describe, expect, it } from '@jest/globals';
import { finish } from '@kiwi/keyspace';
import { Dice } from '../testing/dice.ts';
import { Bitset } from './bitset.ts';
import { OrderedPairs } from './ordered-pairs.ts';
import { Pace } from './pace.ts';

describe('ordered pairs', () => {
  it('give each pair of a range that stays once and in order, while others come and go', () => {
    const dice = new Dice(1);
    const pairs = new OrderedPairs();
    const values = Array.from({ length: 8000 }, () => dice.pick([-Infinity, dice.below(50), 20]));
    values.forEach((value, id) => pairs.add(value, id));
    const read: number[] = [];
    let added = values.length;
    for (const { ids, from, to } of pairs.runs(-Infinity, 30)) {
      read.push(...ids.slice(from, to).filter((id) => id < values.length));
      const dead = new Bitset();
      for (let i = 0; i < 600; i++) dead.add(added - 600 + i);
      if (added > values.length) finish(pairs.sweep(dead, new Pace()));
      for (let i = 0; i < 600; i++) pairs.add(dice.below(20) + 0.5, added++);
    }
    const expected = [...values.keys()].filter((id) => (values[id] as number) <= 30);
    expect(read).toEqual(
      expected.sort((a, b) => (values[a] as number) - (values[b] as number) || 0),
    );
  });

  it('give their leaves back as pairs go', () => {
    const pairs = new OrderedPairs();
    const empty = pairs.bytes;
    for (let id = 0; id < 20_000; id++) pairs.add(id, id);
    expect(pairs.bytes).toBeLessThan(15 * 20_000);
    for (let id = 0; id < 20_000; id++) if (id % 10 !== 0) pairs.remove(id, id);
    expect(pairs.bytes).toBeLessThan(30 * 2000);
    for (let id = 0; id < 20_000; id += 10) pairs.remove(id, id);
    expect(pairs.bytes).toBe(empty);
  });
});
