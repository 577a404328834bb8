import { describe, expect, it } from '@jest/globals';
import { ListValue } from '@kiwi/datatypes';
import { keySlot, slotCount } from '../key-slot.ts';
import { MovingMember } from '../testing/moving-member.ts';
import { slotBytes } from './slot-figures.ts';

const slots = Array.from({ length: slotCount }, (_, slot) => slot);

describe('the bytes of slots', () => {
  it.each([
    { budget: null, keys: 100_000, mebibytes: 2 },
    { budget: 1 << 20, keys: 2_000, mebibytes: 9 },
  ])(
    'single out a large value among more keys than are walked: %j',
    async ({ budget, keys, mebibytes }) => {
      const member = new MovingMember(budget);
      for (let i = 0; i < keys; i++) member.db.put(`key:${i}`, 'value');
      const list = new ListValue();
      for (let i = 0; i < 16 * mebibytes; i++) list.pushLast('x'.repeat(65_536));
      member.db.put('list', list);
      const mebibytesOfList = () => {
        member.keyspace.settle();
        const bytes = slotBytes(member.keyspace, slots);
        expect(bytes.toSorted((a, b) => b - a)[1]).toBeLessThan(1000);
        return Math.round((bytes[keySlot('list')] as number) / 2 ** 20);
      };
      expect(mebibytesOfList()).toBe(mebibytes);
      await member.restart();
      expect(mebibytesOfList()).toBe(mebibytes);
      member.db.delete('list');
      expect(mebibytesOfList()).toBe(0);
    },
  );

  it('count a large value once in a slot with very many keys', () => {
    const { keyspace, db } = new MovingMember();
    for (let i = 0; i < 40_000; i++) db.put(`{t}${i}`.padEnd(10), 'x'.repeat(20));
    for (const key of ['{t}a', '{t}b', '{t}c']) {
      db.put(key, 'x'.repeat(2_000_000));
      expect((slotBytes(keyspace, [keySlot('t')])[0] as number) / 4_000_000).toBeCloseTo(1, 1);
      db.delete(key);
    }
  });
});
