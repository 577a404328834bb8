import { beforeEach, expect, it } from '@jest/globals';
import { insufficientMemory } from '@kiwi/commands';
import { ReplyEncoder } from '@kiwi/resp-protocol';
import { loadLua } from '@kiwi/scripting/node';
import { FeedMember } from '../testing/feed-member.ts';

const bytesMax = 4_000_000;
const refusedLength = insufficientMemory.message.length + 3;
let member: FeedMember;
let unread: ReplyEncoder[];

beforeEach(() => {
  member = new FeedMember(loadLua);
  unread = [];
  member.apply(`SET k ${'x'.repeat(100_000)}`, `SET huge ${'x'.repeat(2 * bytesMax)}`);
  member.memory.unsentReplies = () => {
    const bytes = unread.reduce((sum, { length }) => sum + length, 0);
    return { bytes, bytesMax, heapBytes: 0, heapBytesMax: bytesMax };
  };
});

/** The length of the reply to a new client that does not read it. */
function ask(line: string, isLogged = false): number {
  const args = line.split(' ');
  const reply = new ReplyEncoder();
  unread.push(reply);
  member.machine.executor.runFor(member.machine.commands.commandOf(args), args, 0, reply, isLogged);
  return reply.length;
}

it('a long reply is refused only beyond the room, and one value always fits', () => {
  expect(ask(`MGET${' k'.repeat(100)}`)).toBe(refusedLength);
  expect(ask('DUMP huge')).toBe(refusedLength);
  expect(ask(`MGET${' k'.repeat(30)}`)).toBeGreaterThan(3_000_000);
  expect(ask('GET huge')).toBeGreaterThan(bytesMax);
  expect(ask('GET huge')).toBe(refusedLength);
});

it('the replies of all clients add up until they are read', () => {
  const served = Array.from({ length: 100 }, () => ask('GET k')).indexOf(refusedLength);
  expect(served).toBeGreaterThan(38);
  expect(served).toBeLessThan(44);
  expect(ask('GETRANGE k 0 999')).toBe(1009);
  expect(ask('GETEX k', true)).toBeGreaterThan(100_000);
  unread = [];
  expect(ask('GET k')).toBeGreaterThan(100_000);
});
