import { describe, expect, test } from '@jest/globals';
import { FakeCluster } from '../testing/fake-cluster.ts';
import type { NodeIdentity } from './cluster-ports.ts';
import type { ClusterRequest } from './cluster-request.ts';

const add = (nodeId: number | null, address: string): ClusterRequest => ({
  type: 'addMember',
  nodeId,
  address,
  promote: true,
});
const remove = (nodeId: number): ClusterRequest => ({ type: 'removeMember', nodeId });
const change = (
  parts: Partial<Extract<ClusterRequest, { type: 'changeMembership' }>>,
): ClusterRequest => ({
  type: 'changeMembership',
  addVoters: [],
  addLearners: [],
  promote: [],
  demote: [],
  remove: [],
  ...parts,
});
const raftError = (code: string, message: string): Error =>
  Object.assign(new Error(message), { code });

describe('ClusterAdmin', () => {
  test('adds a node, whether the leader or another member is asked', async () => {
    const cluster = new FakeCluster(3);
    await cluster.node('1').execute(add(4, cluster.launch(4)));
    await cluster.node('2').execute(add(5, cluster.launch(5)));
    expect(cluster.calls).toEqual(['1: add 4 for promotion', '1: add 5 for promotion']);
  });

  test('uses the id of the node itself when none is given', async () => {
    const cluster = new FakeCluster(1);
    const added = await cluster.node('1').execute(add(null, cluster.launch(9)));
    expect(added).toEqual({ nodeId: 9, address: 'h9:1' });
  });

  test('adds no node whose release lacks a log feature in use', async () => {
    const cluster = new FakeCluster(1);
    cluster.enabledFeatures = ['clock', 'later'];
    const address = cluster.launch(2);
    for (const request of [add(2, address), change({ addVoters: [{ nodeId: 2, address }] })]) {
      await expect(cluster.node('1').execute(request)).rejects.toThrow('an earlier release');
    }
    cluster.identities.set(address, {
      nodeId: 2,
      members: [],
      logFeatures: ['later', 'eighthRevision', 'clock'],
    });
    await cluster.node('1').execute(add(2, address));
    expect(cluster.calls).toEqual(['1: add 2 for promotion']);
  });

  test('adds no node that is older than the previous release', async () => {
    const cluster = new FakeCluster(1);
    const address = cluster.launch(2);
    cluster.identities.set(address, { nodeId: 2, members: [], logFeatures: ['seventhRevision'] });
    await expect(cluster.node('1').execute(add(2, address))).rejects.toThrow('runs Kiwi 1.3');
  });

  test('waits for a leader to be elected', async () => {
    const cluster = new FakeCluster(3);
    cluster.leader = null;
    const removed = cluster.node('2').execute(remove(3));
    setTimeout(() => (cluster.leader = '1'), 20);
    await removed;
    expect(cluster.calls).toEqual(['1: remove 3']);
  });

  test('fails after its time-out when there is none', async () => {
    const cluster = new FakeCluster(3);
    cluster.leader = null;
    await expect(cluster.node('2').execute(remove(3))).rejects.toMatchObject({
      reason: 'no_leader',
    });
  });

  test('a leader to be removed transfers leadership first, and its successor removes it', async () => {
    const cluster = new FakeCluster(3);
    await cluster.node('3').execute(remove(1));
    expect(cluster.calls).toEqual(['1: transfer ', '2: remove 1']);
    expect(cluster.members.map(({ id }) => id)).toEqual(['2', '3']);
  });

  test('tries again while another change is in progress', async () => {
    const cluster = new FakeCluster(3);
    const busy = raftError('RAFT_REJECTED', 'another change of the members is in progress');
    cluster.faults.push(busy, raftError('RAFT_REJECTED', 'not committed yet; try again'));
    await cluster.node('1').execute(remove(3));
    expect(cluster.calls).toHaveLength(3);
  });

  test('a change that happened although leadership was lost counts as done', async () => {
    const cluster = new FakeCluster(3);
    cluster.lateFaults.push(raftError('RAFT_INDETERMINATE', 'leadership was lost'));
    await cluster.node('1').execute(remove(3));
    cluster.lateFaults.push(raftError('RAFT_INDETERMINATE', 'leadership was lost'));
    const added = await cluster.node('1').execute(add(null, cluster.launch(4)));
    expect(added).toEqual({ nodeId: 4, address: 'h4:1' });
  });

  test('a change that happened although the leader stopped counts as done', async () => {
    const cluster = new FakeCluster(3);
    cluster.lateFaults.push(raftError('RAFT_STOPPED', 'the node was stopped'));
    await expect(cluster.node('2').execute(remove(3))).resolves.toBeNull();
  });

  test('a change is tried again after the disk of the leader has failed', async () => {
    const cluster = new FakeCluster(3);
    cluster.faults.push(raftError('RAFT_FAILED', 'the storage refused a write'));
    await expect(cluster.node('1').execute(remove(3))).resolves.toBeNull();
  });

  test('a change that may have happened is not reported as refused by a later attempt', async () => {
    const cluster = new FakeCluster(3);
    const lost = raftError('RAFT_INDETERMINATE', 'leadership was lost');
    cluster.faults.push(lost, raftError('RAFT_REJECTED', 'it is not allowed'));
    await expect(cluster.node('1').execute(remove(3))).rejects.toMatchObject({
      reason: 'indeterminate',
      message: expect.stringContaining('it is not allowed'),
    });
  });

  test('transfers leadership to a given voter, or to any', async () => {
    const cluster = new FakeCluster(3);
    await cluster.node('2').execute({ type: 'transferLeader', target: 3 });
    await cluster.node('2').execute({ type: 'transferLeader', target: null });
    await cluster.node('2').execute({ type: 'transferLeader', target: Number(cluster.leader) });
    expect(cluster.calls).toEqual(['1: transfer 3', '3: transfer ']);
  });

  test('transfers leadership again when the target loses its election', async () => {
    const cluster = new FakeCluster(3);
    cluster.winners.push('1', '2');
    await cluster.node('2').execute({ type: 'transferLeader', target: 3 });
    expect(cluster.calls).toEqual(['1: transfer 3', '1: transfer 3', '2: transfer 3']);
    expect(cluster.leader).toBe('3');
  });

  test('only a node without a cluster can create one', async () => {
    const fresh = new FakeCluster(0);
    await fresh.node('1').execute({ type: 'initialize' });
    expect(fresh.calls).toEqual(['1: found']);
    const cluster = new FakeCluster(3);
    await expect(cluster.node('2').execute({ type: 'initialize' })).rejects.toMatchObject({
      reason: 'already_member',
    });
    expect(cluster.calls).toEqual([]);
  });

  test('rebuilds a member that has lost its data', async () => {
    const cluster = new FakeCluster(3);
    await cluster.node('2').execute({ type: 'rebuildMember', nodeId: 3 });
    expect(cluster.calls).toEqual([expect.stringContaining('"rebuild":["3"]')]);
  });

  test('rebuilds a working member only beside a healthy quorum, and one at a time', async () => {
    const cluster = new FakeCluster(3);
    const ask = () =>
      cluster.node('3').execute({ type: 'rebuildMember', nodeId: 3, onlyIfSpare: true });
    cluster.unhealthy.push('2');
    await expect(ask()).rejects.toThrow('no healthy quorum');
    cluster.unhealthy.pop();
    cluster.members.push({ id: '4', address: 'h4:1', role: 'learner', promote: true });
    await expect(ask()).rejects.toThrow('member 4 is catching up');
    expect(cluster.calls).toEqual([]);
    cluster.members.pop();
    await ask();
    expect(cluster.calls).toEqual([expect.stringContaining('"rebuild":["3"]')]);
  });

  test('names the directory of a new voter, so that it counts at once', async () => {
    const cluster = new FakeCluster(1);
    cluster.identities.set('h2:1', { nodeId: 2, members: [], directoryId: 77 });
    await cluster.node('1').execute(change({ addVoters: [{ nodeId: 2, address: 'h2:1' }] }));
    expect(cluster.calls).toEqual([expect.stringContaining('"directoryId":77')]);
  });

  test('executes several changes as one', async () => {
    const cluster = new FakeCluster(3);
    const address = cluster.launch(4);
    await cluster.node('2').execute(change({ addVoters: [{ nodeId: 4, address }], remove: [3] }));
    expect(cluster.calls).toEqual([
      '1: change {"addVoters":[{"id":"4","address":"h4:1"}],"addLearners":[],"promote":[],"demote":[],"rebuild":[],"remove":["3"]}',
    ]);
  });
});

describe('a member at a new address', () => {
  const others = [
    { nodeId: 1, address: 'h1:1' },
    { nodeId: 3, address: 'h3:1' },
  ];
  const moved: NodeIdentity = {
    nodeId: 2,
    members: [...others, { nodeId: 2, address: 'h2:1', matchIndex: 150 }],
    committed: { index: 120, term: 2 },
  };

  test.each([2, null])('is accepted by its id (requested as %s) and its log', async (nodeId) => {
    const cluster = new FakeCluster(3);
    cluster.matchIndexes.set('2', 150);
    cluster.identities.set('new:1', moved);
    const answer = await cluster.node('3').execute(add(nodeId, 'new:1'));
    expect(answer).toEqual({ nodeId: 2, address: 'new:1' });
    expect(cluster.calls).toEqual([
      expect.stringContaining('"readdress":[{"id":"2","address":"new:1"}]'),
    ]);
  });

  test('is accepted by the id of its cluster when all others have moved before it', async () => {
    const cluster = new FakeCluster(3);
    const members = [1, 2, 3].map((nodeId) => ({ nodeId, address: `old${nodeId}:1` }));
    cluster.identities.set('new:1', { ...moved, members, clusterId: 'this-cluster' });
    expect(await cluster.node('1').execute(add(2, 'new:1'))).toEqual({
      nodeId: 2,
      address: 'new:1',
    });
  });

  test('is accepted by the first addresses if it has never learned the id', async () => {
    const cluster = new FakeCluster(3);
    const members = [1, 2, 3].map((nodeId) => ({ nodeId, address: `first${nodeId}:1` }));
    cluster.identities.set('new:1', { ...moved, members, clusterId: '' });
    expect(await cluster.node('1').execute(add(2, 'new:1'))).toMatchObject({ nodeId: 2 });
  });

  test.each<[string, Partial<NodeIdentity>, string, string]>([
    ['it has no data', { members: [] }, 'already_member', 'does not have its data'],
    ['its release is older', { committed: null }, 'wrong_node', 'does not tell'],
    ['its log is another one', { committed: { index: 90, term: 2 } }, 'wrong_node', 'of term 2'],
    [
      'it knows nobody here',
      {
        members: [
          { nodeId: 2, address: 'x:2', matchIndex: 150 },
          { nodeId: 1, address: 'x:1' },
        ],
        clusterId: 'another-cluster',
      },
      'wrong_node',
      'none of the other members',
    ],
    [
      'it has lost entries',
      { members: [...others, { nodeId: 2, address: 'h2:1', matchIndex: 149 }] },
      'wrong_node',
      'ends at entry 149',
    ],
  ])('is rejected when %s', async (_, difference, reason, text) => {
    const cluster = new FakeCluster(3);
    cluster.matchIndexes.set('2', 150);
    cluster.identities.set('new:1', { ...moved, ...difference });
    await expect(cluster.node('1').execute(add(2, 'new:1'))).rejects.toMatchObject({
      reason,
      message: expect.stringContaining(text),
    });
    expect(cluster.calls).toEqual([]);
  });

  test('is rejected while it still runs at the old one', async () => {
    const cluster = new FakeCluster(3);
    cluster.identities.set('new:1', moved).set('h2:1', moved);
    await expect(cluster.node('1').execute(add(2, 'new:1'))).rejects.toMatchObject({
      reason: 'already_member',
      message: expect.stringContaining('still answers there'),
    });
    cluster.identities.set('h2:1', { nodeId: 9, members: [] });
    await cluster.node('1').execute(add(2, 'new:1'));
  });
});

describe('a node whose addition was lost with a deposed leader', () => {
  const first = { nodeId: 1, address: 'h1:1', role: 'voter' };
  const own = { nodeId: 4, address: 'h4:1', role: 'learner' };
  const lost: NodeIdentity = {
    nodeId: 4,
    members: [first, own],
    committed: { index: 120, term: 2 },
    clusterId: 'this-cluster',
  };

  test.each<[string, Partial<NodeIdentity>]>([
    ['has heard of its addition', {}],
    ['has only an earlier part of the log', { members: [first] }],
    ['has not learned the id of the cluster', { clusterId: '' }],
  ])('is added again if it %s', async (_, difference) => {
    const cluster = new FakeCluster(3);
    cluster.identities.set('h4:1', { ...lost, ...difference });
    await cluster.node('2').execute(add(4, 'h4:1'));
    expect(cluster.calls).toEqual(['1: add 4 for promotion']);
  });

  test.each<[string, Partial<NodeIdentity>]>([
    ['was removed', { nodeId: 9 }],
    ['is of another cluster at the same addresses', { clusterId: 'another-cluster' }],
    ['has another log', { committed: { index: 90, term: 2 } }],
    ['knows nobody here', { clusterId: '', members: [{ ...first, address: 'x:1' }, own] }],
    ['is a founder', { clusterId: '', members: [first, { ...own, role: 'voter' }] }],
  ])('is not mistaken for one that %s', async (_, difference) => {
    const cluster = new FakeCluster(3);
    cluster.removed.push('9');
    cluster.identities.set('h4:1', { ...lost, ...difference });
    await expect(cluster.node('2').execute(add(null, 'h4:1'))).rejects.toMatchObject({
      reason: 'wrong_node',
    });
    expect(cluster.calls).toEqual([]);
  });
});

test.each([add(4, 'h4:1'), remove(3)])(
  'a repeated $type does not count as done while its change is not committed',
  async (request) => {
    const cluster = new FakeCluster(3);
    cluster.launch(4);
    cluster.isMembershipPending = true;
    cluster.lateFaults.push(raftError('RAFT_INDETERMINATE', 'leadership was lost'));
    await expect(cluster.node('1').execute(request)).rejects.toMatchObject({
      reason: 'indeterminate',
    });
  },
);

test('does not rebuild the only voter, because no other member has its data', async () => {
  const request: ClusterRequest = { type: 'rebuildMember', nodeId: 1 };
  await expect(new FakeCluster(1).node('1').execute(request)).rejects.toMatchObject({
    reason: 'last_voter',
  });
});

describe('requests that ClusterAdmin rejects without asking consensus', () => {
  const strangers = [{ nodeId: 8, address: 'h8:1' }];
  test.each<[string, ClusterRequest, string]>([
    ['an id that is a member', add(2, 'h4:1'), 'already_member'],
    ['the address of a member', add(null, 'h2:1'), 'already_member'],
    ['a running node under the id of a member', add(null, 'twin:1'), 'already_member'],
    ['an address where nobody answers', add(6, 'h6:1'), 'unreachable'],
    ['a member of another cluster', add(7, 'h7:1'), 'wrong_node'],
    ['a node that runs under another id', add(5, 'h4:1'), 'wrong_node'],
    ['an address that is none', add(4, 'h4'), 'invalid_request'],
    ['rebuilding an unknown id', { type: 'rebuildMember', nodeId: 9 }, 'unknown_member'],
    ['removal of an unknown id', remove(9), 'unknown_member'],
    ['transfer to an unknown id', { type: 'transferLeader', target: 9 }, 'unknown_member'],
    ['an empty change', change({}), 'invalid_request'],
    ['a change that names a node twice', change({ remove: [2, 2] }), 'invalid_request'],
    ['a change about an unknown id', change({ promote: [9] }), 'unknown_member'],
    ['a change that leaves no voter', change({ remove: [1, 2], demote: [3] }), 'last_voter'],
    ['a change that adds a stranger', change({ addVoters: strangers }), 'unreachable'],
  ])('%s', async (_, request, reason) => {
    const cluster = new FakeCluster(3);
    cluster.launch(4);
    cluster.identities.set('h7:1', { nodeId: 7, members: strangers });
    cluster.identities.set('twin:1', { nodeId: 2, members: [] });
    await expect(cluster.node('2').execute(request)).rejects.toMatchObject({ reason });
    expect(cluster.calls).toEqual([]);
    expect(cluster.members).toHaveLength(3);
  });

  test('removal of the last voter, even if there is a learner', async () => {
    const cluster = new FakeCluster(1);
    await cluster.node('1').execute(add(2, cluster.launch(2)));
    await expect(cluster.node('1').execute(remove(1))).rejects.toMatchObject({
      reason: 'last_voter',
    });
    const toLearner = cluster.node('1').execute({ type: 'transferLeader', target: 2 });
    await expect(toLearner).rejects.toMatchObject({ reason: 'invalid_request' });
  });

  test.each(['0.0.0.0:7379', '[::]:7379', 'h1:0'])(
    'to add a node to one that calls itself %s',
    async (hidden) => {
      const cluster = new FakeCluster(1);
      cluster.members = [{ id: '1', address: hidden, role: 'voter' }];
      const added = cluster.node('1').execute(add(2, cluster.launch(2)));
      await expect(added).rejects.toMatchObject({ reason: 'refused' });
      expect(cluster.calls).toEqual([]);
    },
  );

  test('anything, on a node that is not a member yet', async () => {
    const cluster = new FakeCluster(0);
    await expect(cluster.node('1').execute(remove(1))).rejects.toMatchObject({
      reason: 'refused',
    });
  });
});
