import { afterEach, describe, expect, it } from '@jest/globals';
import type { RaftMessage } from '../core/messages.ts';
import { bytes } from '../core/testing/test-core.ts';
import type { NodeId } from '../core/types.ts';
import type { RaftNode } from './raft-node.ts';
import { TestCluster } from './testing/test-cluster.ts';

const { MAX_SAFE_INTEGER } = Number;
const data = new Uint8Array(0);

let cluster: TestCluster;
afterEach(() => cluster.stop());

/** Sends a message in the name of `from`, and returns why it was dropped. */
async function refusals(node: RaftNode, from: NodeId, message: RaftMessage): Promise<string[]> {
  const reasons: string[] = [];
  const stop = node.on('messageRefused', (refused) => reasons.push(refused.reason));
  const sender = cluster.network.transport(from);
  const ignore = () => undefined;
  await sender.start({ message: ignore, peerUnreachable: ignore, peerClosed: ignore });
  const { id } = node.status;
  sender.setPeers([{ id, address: id }]);
  sender.send(id, message);
  await cluster.clock.advance(10);
  stop();
  return reasons;
}

function vote(term: number): RaftMessage {
  return { type: 'vote', term, lastLogIndex: 1_000, lastLogTerm: term - 1, transfer: true };
}

describe('a non-member', () => {
  it('changes nothing on a node with a leader', async () => {
    cluster = await new TestCluster(1).start();
    const { node } = await cluster.leader();
    const { term } = node;
    for (const message of [vote(term + 1), vote(MAX_SAFE_INTEGER)]) {
      expect(await refusals(node, 'x', message)).toEqual(['its sender is not a member']);
    }
    expect(node.listensTo('x')).toBe(false);
    expect(node.status).toMatchObject({ role: 'leader', term, failed: null });
  });

  it('is told from a faulty member, because it may have joined unnoticed', async () => {
    cluster = await new TestCluster(3).start();
    const { node } = await cluster.leader();
    const member = node.status.id === 'a' ? 'b' : 'a';
    await cluster.stopNode(member);
    const strangers: boolean[] = [];
    node.on('messageRefused', ({ isStranger }) => strangers.push(isStranger));
    for (const from of ['x', member]) await refusals(node, from, vote(MAX_SAFE_INTEGER));
    expect(strangers).toEqual([true, false]);
  });

  it('is heard by a node without a leader, because it may be a new member', async () => {
    cluster = new TestCluster(3);
    const { node } = await cluster.startNode('a');
    await cluster.clock.advance(100);
    expect(await refusals(node, 'x', vote(1))).toEqual([]);
    expect(node.term).toBe(1);
  });
});

describe('a leader that was replaced while it stood still', () => {
  it('is not faulty when it sends entries in place of committed ones', async () => {
    cluster = await new TestCluster(3).start();
    const { id, term } = (await cluster.leader()).node.status;
    await cluster.stopNode(id);
    const { node } = await cluster.leader();
    await cluster.wait(node.propose(bytes('x')));
    const index = node.status.commitIndex;
    const stale: RaftMessage = {
      type: 'append',
      term,
      prevLogIndex: index - 1,
      prevLogTerm: term,
      commitIndex: 0,
      entries: [{ index, term, kind: 'command', data }],
    };
    expect(await refusals(node, id, stale)).toEqual([]);
    expect(node.termAt(index)).toBe(node.term);
    expect(node.status).toMatchObject({ role: 'leader', failed: null });
  });
});

describe('a faulty member', () => {
  type Lie = (node: RaftNode) => RaftMessage;
  const append = (node: RaftNode, index: number, term: number): RaftMessage => ({
    type: 'append',
    term: node.term,
    prevLogIndex: index - 1,
    prevLogTerm: 0,
    commitIndex: 0,
    entries: [{ index, term, kind: 'command', data }],
  });
  const lies: readonly (readonly [string, Lie, RegExp])[] = [
    ['a term that no elections explain', () => vote(MAX_SAFE_INTEGER), /^its term is 9007199/],
    ['a term that is no number', () => vote(NaN), /^its term is NaN/],
    [
      'that it leads in the term of the leader',
      ({ term }) => ({ type: 'heartbeat', term, commitIndex: 0, round: 1 }),
      /^its sender claims to lead in term 1, in which . leads$/,
    ],
    [
      'entries with a hole',
      (node) => ({ ...append(node, 3, 1), term: node.term + 1, prevLogIndex: 1 }),
      /^entry 3 does not follow entry 1$/,
    ],
    [
      'that it has entries which do not exist',
      ({ term }) => ({
        type: 'appendResponse',
        term,
        success: true,
        index: 1_000,
        hintIndex: 0,
        hintTerm: 0,
      }),
      /^it acknowledges entry 1000, the log ends with 2$/,
    ],
  ];

  it.each(lies)('that tells %s does not stop the others', async (_, lie, reason) => {
    cluster = await new TestCluster(3).start();
    const { node } = await cluster.leader();
    await cluster.wait(node.propose(bytes('x')));
    const faulty = (await cluster.follower()).node.status.id;
    await cluster.stopNode(faulty);
    const reasons = await refusals(node, faulty, lie(node));
    expect(reasons).toEqual([expect.stringMatching(reason)]);
    expect(await cluster.wait(node.propose(bytes('y')))).toMatchObject({ type: 'committed' });
    expect(cluster.running.map((member) => member.node.status.failed)).toEqual([null, null]);
  });

  it('that sends entries in place of committed ones does not even depose the leader', async () => {
    cluster = await new TestCluster(3).start();
    const { node } = await cluster.leader();
    await cluster.wait(node.propose(bytes('x')));
    const faulty = (await cluster.follower()).node.status.id;
    await cluster.stopNode(faulty);
    await refusals(node, faulty, { ...append(node, 1, 0), term: node.term + 1 });
    expect(node.status).toMatchObject({ role: 'leader', forks: [{ peer: faulty, index: 1 }] });
    expect(await cluster.wait(node.propose(bytes('y')))).toMatchObject({ type: 'committed' });
  });
});

it('a former leader takes no offence at an acknowledgement of entries that it lost', async () => {
  cluster = await new TestCluster(3).start();
  const { id, term } = (await cluster.leader()).node.status;
  const peer = (await cluster.follower()).node.status.id;
  for (const member of [peer, id]) await cluster.stopNode(member);
  const { node } = await cluster.startNode(id);
  expect(node.status).toMatchObject({ role: 'follower', term });
  const late = { term, success: true, index: 1_000, hintIndex: 0, hintTerm: 0 };
  expect(await refusals(node, peer, { type: 'appendResponse', ...late })).toEqual([]);
  expect(node.status.failed).toBeNull();
});
