import { beforeEach, expect, it } from '@jest/globals';
import { repeat, silentLogger } from '@kiwi/kernel';
import { foundingOwnership, withMachine, withShard } from '@kiwi/sharding';
import type { Ownership } from '@kiwi/sharding';
import { ShardLeader } from './shard-leader.ts';
import type { LeaderComponents } from './shard-leader.ts';
import type { ShardPeers } from './shard-peers.ts';
import { foundedMap, VirtualMachines } from './testing/virtual-machines.ts';

const voters = (...ids: number[]) => ids.map((id) => ({ id: String(id), role: 'voter' }));

/** What the leader of shard 0 on machine 1 sees of Raft. Its hand-overs fail. */
class LeadingRaft {
  readonly role = 'leader';
  readonly handOversMs: number[] = [];
  readonly status = {
    id: '1',
    term: 1,
    lastIndex: 10,
    commitIndex: 10,
    membership: { members: voters(1, 2, 3), outgoing: [], removed: [] as string[] },
    peers: ['2', '3'].map((id) => ({ id, matchIndex: 10 })),
  };

  transferLeadership(): Promise<void> {
    this.handOversMs.push(machines.time.now());
    return Promise.reject(new Error('the target lags'));
  }
}

let machines: VirtualMachines;
let raft: LeadingRaft;
let peers: ShardPeers;
let leader: ShardLeader;
let failed: string[];
let slots: { ownership: Ownership };

beforeEach(() => {
  machines = new VirtualMachines();
  raft = new LeadingRaft();
  failed = [];
  slots = { ownership: foundingOwnership({ index: 0, count: 3 }, []) };
  peers = machines.start(1);
  const components = {
    raft,
    preference: { preferred: [] },
    peerWatch: {
      monitor: {
        health: (id: string) => ({ state: failed.includes(id) ? 'failed' : 'healthy', sinceMs: 0 }),
      },
    },
    coordinator: { stateMachine: { features: { list: () => ['users'] }, slots } },
  };
  leader = new ShardLeader(
    0,
    components as unknown as LeaderComponents,
    peers,
    silentLogger,
    machines.clock,
  );
  repeat(machines.clock, 100, () => leader.tick());
});

const healths = () => peers.recordOf(0).members.map(({ health }) => health);

it('publishes a removal only when it is committed, because the machine then deletes', async () => {
  raft.status.membership = { members: voters(1, 2), outgoing: [], removed: ['3'] };
  raft.status.lastIndex = 11;
  await machines.time.advance(5_000);
  expect(peers.recordOf(0).removed).toEqual([]);
  raft.status.commitIndex = 11;
  await machines.time.advance(100);
  expect(peers.recordOf(0)).toMatchObject({
    leader: 1,
    removed: [3],
    members: [{ id: 1 }, { id: 2 }],
  });
});

it('calls a voter steady after two healthy seconds, and only while it keeps up', async () => {
  await machines.time.advance(1_900);
  expect(healths()).toEqual(['steady', 'up', 'up']);
  await machines.time.advance(100);
  expect(healths()).toEqual(['steady', 'steady', 'steady']);
  Object.assign(raft.status, { lastIndex: 20, commitIndex: 20 });
  raft.status.peers[0] = { id: '2', matchIndex: 20 };
  await machines.time.advance(2_000);
  expect(healths()).toEqual(['steady', 'steady', 'up']);
});

it('repeats a failed hand-over only after 30 seconds, because writes pause for it', async () => {
  await machines.time.advance(2_000);
  // Machine 1 leads all shards, and only this one has a steady voter to hand over to.
  for (const shard of [1, 2]) {
    const members = peers.recordOf(0).members.map((one) => ({ ...one, health: 'up' as const }));
    peers.merge(withShard(peers.map, shard, { ...peers.recordOf(0), members }));
  }
  await machines.time.advance(40_000);
  expect(raft.handOversMs).toEqual([3_100, 33_100]);
});

it.each([
  ['is not ready', { memberId: 1004, logFeatures: ['users'] }],
  ['runs an earlier release', { memberId: 4 }],
  ['does not answer', null],
])('adds no member on a machine that %s', async (reason, described) => {
  const machine = { ...peers.machine(1), id: 4, host: 'm4' };
  peers.merge({ ...foundedMap, machines: [machine] });
  if (described !== null) {
    machines.hosts.set('m4', () => ({
      machine,
      map: foundedMap,
      isIdle: true,
      logFeatures: [],
      ...described,
    }));
  }
  const { members: basis } = peers.recordOf(0);
  const taking = leader.take({ shard: 0, type: 'add', member: 4, replaced: null, basis });
  await Promise.all([
    expect(taking).rejects.toThrow(`machine 4 ${reason}`),
    machines.time.advance(3_000),
  ]);
});

it.each([
  [
    'waits for the clients of a leaving member',
    3,
    'machine 3 finishes the commands of its clients',
  ],
  ['does not wait for those of another machine at its address', 7, 'removed 3'],
])('%s', async (_, memberId, outcome) => {
  const machine = peers.machine(3);
  machines.hosts.set('m3', () => ({
    machine,
    map: foundedMap,
    isIdle: false,
    logFeatures: [],
    memberId,
  }));
  Object.assign(raft, { remove: (id: string) => Promise.reject(new Error(`removed ${id}`)) });
  const { members: basis } = peers.recordOf(0);
  const taking = leader.take({ shard: 0, type: 'remove', member: 3, replaced: null, basis });
  await Promise.all([expect(taking).rejects.toThrow(outcome), machines.time.advance(10)]);
});

it.each([
  ['removes a lost member first', true, ['3'], 'removed 3'],
  ['keeps a member that the operator has not removed', false, ['3'], 'run "kiwi remove 3"'],
  ['keeps a member that still answers', true, [], 'has the address of machine 3'],
])('for a new machine at its address, %s', async (_, isLeaving, silent, outcome) => {
  const machine = { ...peers.machine(3), id: 7 };
  const former = { ...peers.machine(3), isLeaving, version: 1 };
  peers.merge([machine, former].reduce(withMachine, peers.map));
  failed = silent;
  const described = { machine, map: foundedMap, isIdle: true, memberId: 7, logFeatures: ['users'] };
  machines.hosts.set('m3', () => described);
  Object.assign(raft, { remove: (id: string) => Promise.reject(new Error(`removed ${id}`)) });
  const { members: basis } = peers.recordOf(0);
  const taking = leader.take({ shard: 0, type: 'add', member: 7, replaced: null, basis });
  await Promise.all([expect(taking).rejects.toThrow(outcome), machines.time.advance(10)]);
});

it('publishes the slots of its shard once they change, but at most twice a second', async () => {
  await machines.time.advance(100);
  expect(peers.recordOf(0).ownership).toBeUndefined();
  const epochs = new Set<number | undefined>();
  for (let epoch = 1; epoch <= 10; epoch++) {
    slots.ownership = { ...slots.ownership, epoch };
    await machines.time.advance(100);
    epochs.add(peers.recordOf(0).ownership?.epoch);
  }
  expect([...epochs]).toEqual([1, 6]);
  await machines.time.advance(100);
  expect(peers.recordOf(0).ownership?.epoch).toBe(10);
});
