import { expect, it } from '@jest/globals';
import { WaitingMember } from '../testing/waiting-member.ts';

it('names each home that an element may serve once, also through a waiting move', () => {
  const member = new WaitingMember();
  const homesOf = (key?: string) => [...member.machine.waiters.homes.servedBy(key)];
  member.wait('BLMOVE a b LEFT LEFT 0', 'BLMOVE a c LEFT LEFT 0');
  member.applyFrom(2, ['KIWI.BLOCK 1', 'BLPOP d 0', 'KIWI.BLOCK 2', 'XREAD BLOCK 0 STREAMS a $']);
  expect(['a', 'b', 'd'].map(homesOf)).toEqual([['1.1.0'], [], ['2.1.0']]);
  expect(homesOf()).toEqual(['1.1.0', '2.1.0']);
  member.applyFrom(2, ['KIWI.BLOCK 3', 'BLPOP c 0']);
  expect(homesOf('a')).toEqual(['1.1.0', '2.1.0']);
  member.apply('KIWI.UNBLOCK 2');
  expect(homesOf('a')).toEqual(['1.1.0']);
  member.apply('KIWI.UNBLOCK 1');
  expect(homesOf()).toEqual(['2.1.0']);
});
