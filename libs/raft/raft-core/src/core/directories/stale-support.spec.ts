import { describe, expect, it } from '@jest/globals';
import { encodeMembership } from '../membership/membership-codec.ts';
import { append, only, TestCore } from '../testing/test-core.ts';

const withDirectory = { ownDirectory: { id: 1 } };

describe('A node with a directory', () => {
  it('commits nothing on the word of a heartbeat that is meant for its former directory', () => {
    const test = new TestCore({ log: [1, 1], config: withDirectory });
    test.receive('c', { type: 'heartbeat', term: 2, commitIndex: 2, round: 1 });
    expect(test.core.commitIndex).toBe(0);
  });

  it('votes only once in a term for an empty candidate, which may have lost its disk between', () => {
    const test = new TestCore({ config: withDirectory });
    const vote = {
      type: 'vote',
      term: 1,
      lastLogIndex: 0,
      lastLogTerm: 0,
      transfer: false,
    } as const;
    const answers = [1, 2].flatMap(() => only(test.receive('b', vote), 'voteResponse'));
    expect(answers.map(({ granted }) => granted)).toEqual([true, false]);
  });

  it.each([
    [3, 'leader'],
    [4, 'candidate'],
  ])('that has a pre-vote from directory 3 and a vote from %d is %s', (directory, role) => {
    const test = new TestCore({ config: withDirectory });
    test.start();
    test.elapse(2000);
    const granted = { term: 1, granted: true };
    test.receive('b', { type: 'preVoteResponse', ...granted, directory: 2 });
    test.receive('c', { type: 'preVoteResponse', ...granted, directory: 3 });
    test.persisted();
    test.receive('b', { type: 'voteResponse', ...granted, directory: 2 });
    test.receive('c', { type: 'voteResponse', ...granted, directory });
    expect(test.core.role).toBe(role);
  });

  it('drops an uncommitted log of another origin, even if its terms match', () => {
    const { members } = new TestCore().core.membership;
    const directories = { origin: 7, hasInitialAddresses: true, records: [] };
    const data = encodeMembership({ members, outgoing: [], directories });
    const test = new TestCore({
      log: [1, 1],
      memberships: [{ index: 1, data }],
      config: withDirectory,
    });
    const expects = { origin: 8, directory: 0, heldIndex: 0, heldTerm: 0 };
    const effects = test.receive('b', { ...append(1, [2, 1], []), expects } as never);
    expect(only(effects, 'appendResponse')).toMatchObject([{ success: false }]);
    expect(test.core.lastIndex).toBe(0);
  });
});

it('forgets the acknowledgments of a member that the first record leaves out', () => {
  const test = TestCore.leader({ config: { ownDirectory: { id: 1 } } });
  const { term } = test.core;
  test.persisted();
  test.acknowledge('b', 1);
  test.propose('x');
  const { lastTicket } = test;
  test.acknowledge('b', 2);
  test.receive('c', { type: 'heartbeatResponse', term, round: 1, directory: 3 });
  test.elapse(200);
  expect(test.core.membership.directories?.records.map(({ member }) => member)).toEqual(['a', 'c']);
  test.step({ type: 'persisted', ticket: lastTicket });
  expect(test.core.commitIndex).toBe(1);
});
