import { expect, it } from '@jest/globals';
import { loadLua } from '@kiwi/scripting/node';
import { FeedMember } from '../testing/feed-member.ts';

it.each([
  '"RENAME", "s", KEYS[1]',
  '"RENAMENX", "s", KEYS[1]',
  '"COPY", "s", KEYS[1]',
  '"RESTORE", KEYS[1], 0, redis.call("DUMP", "s")',
])('from the fifth revision on, %s names no stream like a feed', (call) => {
  const member = new FeedMember(loadLua);
  const typeAfter = (creation: string) => {
    const args = ['EVAL', `redis.call(${call})`, '1', '__feed__:mine'];
    member.apply('FLUSHALL', creation, { db: 0, args });
    return member.read('TYPE __feed__:mine').trim();
  };
  expect([typeAfter('XADD s 1 a b'), typeAfter('SET s v')]).toEqual(['+none', '+string']);
  member.machine.features.replaceWith(['secondRevision', 'thirdRevision', 'fourthRevision']);
  expect(typeAfter('XADD s 1 a b')).toBe('+stream');
});
