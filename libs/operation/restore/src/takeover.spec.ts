import { describe, expect, it } from '@jest/globals';
import type { Member } from '@kiwi/raft-core';
import { checkQuorumIsLost } from './takeover.ts';
import type { Presence } from './takeover.ts';

/** Members 1 to 3 are voters, and 4 to 6 are standbys. Those that are not named are absent. */
function check(found: Readonly<Record<number, Presence>>, outgoing: readonly string[] = []) {
  const members = [1, 2, 3, 4, 5, 6].map((id): Member => {
    return { id: `${id}`, address: `host:${id}`, role: id <= 3 ? 'voter' : 'learner' };
  });
  return checkQuorumIsLost({ members, outgoing }, (address) =>
    Promise.resolve(found[Number(address.slice(-1))] ?? 'absent'),
  );
}

describe('a takeover', () => {
  it.each([
    ['nothing answers', {}],
    ['one voter answers', { 2: 'member' }],
    ['one voter and all standbys answer', { 1: 'member', 4: 'member', 5: 'member', 6: 'member' }],
    ['one voter cannot be asked', { 3: 'unknown' }],
  ] as const)('goes ahead if %s', async (_, found) => {
    await expect(check(found)).resolves.toBeUndefined();
  });

  it.each([
    [{ 5: 'leader' }, 'still has a leader, at host:5.'],
    [{ 2: 'member', 3: 'member' }, 'still has a quorum, at host:2 and host:3.'],
    [
      { 1: 'member', 3: 'unknown' },
      'may still have a quorum, because something listens at host:3 ',
    ],
  ] as const)('is refused beside %j', async (found, text) => {
    await expect(check(found)).rejects.toThrow(text);
  });

  it('is refused during a switchover if the former voters have a quorum', async () => {
    const found = { 4: 'member', 5: 'member' } as const;
    await expect(check(found, ['4', '5', '6'])).rejects.toThrow('still has a quorum');
  });
});
