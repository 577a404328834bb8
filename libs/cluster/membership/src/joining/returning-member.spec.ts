import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import type { ClusterRequest, NodeIdentity } from '@kiwi/admin-api';
import { LastAddress } from '@kiwi/data-directory';
import { realClock, silentLogger } from '@kiwi/kernel';
import type { Membership } from '@kiwi/raft-core';
import { ClusterView } from '../cluster-view.ts';
import { ReturningMember } from './returning-member.ts';

const self = { id: 3, host: 'new', port: 1, address: 'new:1' };
const membership: Membership = {
  members: ['one:1', 'two:1', 'old:1'].map((address, i) => ({
    id: String(i + 1),
    address,
    role: 'voter',
  })),
  outgoing: [],
};

/** The identity of node 1, which leads these members. */
function leading(
  ...members: readonly (readonly [nodeId: number, address: string])[]
): NodeIdentity {
  const all = [[1, 'one:1'] as const, ...members];
  return {
    nodeId: 1,
    members: all.map(([nodeId, address]) => {
      return { nodeId, address, isLeader: nodeId === 1, isSelf: nodeId === 1 };
    }),
  };
}

describe('a member that no leader contacts', () => {
  let directory: string;
  let lastAddress: LastAddress;
  let view: ClusterView;
  let status: { id: string; leader: string | null; commitIndex: number };
  let answers: Map<string, NodeIdentity>;
  let asked: [string, ClusterRequest][];
  let changes: unknown[];
  let member: ReturningMember;
  let announced: Map<string, string>;
  let dialed: string[];
  let seeds: string[];
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'kiwi-returning-'));
    lastAddress = await LastAddress.open(directory);
    view = new ClusterView({ membership, on: () => () => undefined }, self);
    status = { id: '3', leader: null, commitIndex: 9 };
    answers = new Map();
    asked = [];
    const remote = {
      identify: (address: string) => {
        const answer = answers.get(address);
        return answer === undefined ? Promise.reject(new Error('gone')) : Promise.resolve(answer);
      },
      ask: (address: string, request: ClusterRequest) => {
        asked.push([address, request]);
        return Promise.resolve(null);
      },
    };
    announced = new Map();
    dialed = [];
    seeds = ['seed:1'];
    const link = { roundTripMs: null, pendingBytes: 0 };
    const transport = {
      clusterId: 'own',
      status: {
        peers: [
          { id: '1', address: 'one:2', state: 'connected' as const, ...link },
          { id: '2', address: 'two:1', state: 'disconnected' as const, ...link },
        ],
      },
      announcedAddressOf: (id: string) => announced.get(id) ?? null,
      alsoDial: (id: string, address: string) => void dialed.push(`${id} ${address}`),
    };
    changes = [];
    const raft = {
      status,
      changeMembership: (change: unknown) => Promise.resolve(void changes.push(change)),
    };
    const logger = silentLogger;
    member = new ReturningMember({
      raft,
      remote,
      clock: realClock,
      transport,
      view,
      lastAddress,
      seeds: async () => seeds,
      logger,
    });
  });
  afterEach(() => rm(directory, { recursive: true }));

  it('changes nothing while no node knows a leader', async () => {
    answers.set('two:1', { nodeId: 2, members: [{ nodeId: 2, address: 'two:1', isSelf: true }] });
    expect(await member.check()).toBe(false);
    expect([asked, view.isMember]).toEqual([[], true]);
  });

  it('asks the leader, found through any node, to record its new address', async () => {
    const follower = { ...leading([2, 'two:1'], [3, 'old:1']), nodeId: 2 };
    answers.set('seed:1', follower).set('one:1', leading([2, 'two:1'], [3, 'old:1']));
    await member.check();
    expect(asked).toEqual([
      ['one:1', { type: 'addMember', nodeId: 3, address: 'new:1', promote: true }],
    ]);
  });

  it('neither believes nor changes another cluster at the address of a peer', async () => {
    for (const other of [leading(), leading([2, 'two:1'], [3, 'theirs:1'])]) {
      answers.set('one:1', { ...other, clusterId: 'other' });
      await member.check();
      expect([asked, view.isMember]).toEqual([[], true]);
    }
  });

  it('records its new address by itself if it is the only member', async () => {
    Object.defineProperty(view, 'members', { value: view.members.slice(2) });
    status.leader = '3';
    await member.check();
    expect([asked, changes]).toEqual([[], [{ readdress: [{ id: '3', address: 'new:1' }] }]]);
  });

  it('looks for a lost peer at a seed, and where the peer says that it has moved', async () => {
    const second = { ...leading([2, 'two:1'], [3, 'old:1']), nodeId: 2 };
    answers.set('seed:1', second).set('two:2', second);
    announced.set('2', 'two:2');
    await member.check();
    expect(dialed).toEqual(['2 seed:1', '2 two:2']);
  });

  it('does not look for a peer that has lost its data, or is behind a proxy', async () => {
    seeds.push('two:1');
    answers.set('seed:1', { nodeId: 2, members: [] });
    answers.set('behind:1', { ...leading([2, 'behind:1'], [3, 'old:1']), nodeId: 2 });
    announced.set('2', 'behind:1');
    await member.check();
    expect(dialed).toEqual([]);
  });

  it('prefers the address that the log of a peer records to the configured one', async () => {
    seeds.push('two:1');
    const identity = { ...leading([2, 'two:2'], [3, 'old:1']), nodeId: 2 };
    answers.set('two:2', { ...identity, recordsAddresses: true });
    announced.set('2', 'two:2');
    await member.check();
    expect(dialed).toEqual(['2 two:2']);
  });

  it('looks for a leader that it knows only by an old address from a checkpoint', async () => {
    status.leader = '2';
    answers.set('two:2', { ...leading([2, 'two:2'], [3, 'new:1']), nodeId: 2 });
    announced.set('2', 'two:2');
    await member.check();
    expect(dialed).toEqual(['2 two:2']);
  });

  it('asks a leader that has found it to record its new address', async () => {
    await lastAddress.note('old:1');
    status.leader = '1';
    await member.check();
    expect(asked).toEqual([
      ['one:2', { type: 'addMember', nodeId: 3, address: 'new:1', promote: true }],
    ]);
  });

  it('asks also when only its own configuration has the new address', async () => {
    jest.spyOn(view, 'find').mockReturnValue({ ...self, role: 'voter' });
    await lastAddress.note('old:1');
    status.leader = '1';
    answers.set('one:2', leading([3, 'old:1']));
    await member.check();
    expect([asked.length, lastAddress.address]).toEqual([1, 'old:1']);
    for (const address of ['one:2', 'two:1']) answers.set(address, leading([3, 'new:1']));
    await member.check();
    expect([asked.length, lastAddress.address]).toEqual([1, 'new:1']);
  });

  it('records its address for a member that lags, if the log has no addresses', async () => {
    jest.spyOn(view, 'find').mockReturnValue({ ...self, role: 'voter' });
    await lastAddress.note('old:1');
    status.leader = '3';
    answers.set('two:1', { ...leading([3, 'old:1']), committed: { index: 8, term: 1 } });
    await member.check();
    expect(changes).toEqual([{ readdress: [{ id: '3', address: 'new:1' }] }]);
  });

  it('records its address itself if a member lacks it although it does not lag', async () => {
    jest.spyOn(view, 'recordsAddresses', 'get').mockReturnValue(true);
    jest.spyOn(view, 'find').mockReturnValue({ ...self, role: 'voter' });
    await lastAddress.note('old:1');
    status.leader = '3';
    answers.set('one:1', leading([3, 'new:1']));
    await member.check();
    answers.set('two:1', { ...leading([3, 'old:1']), committed: { index: 8, term: 1 } });
    await member.check();
    expect(changes).toEqual([]);
    answers.set('two:1', { ...leading([3, 'old:1']), committed: { index: 9, term: 1 } });
    await member.check();
    expect([asked, changes]).toEqual([[], [{ readdress: [{ id: '3', address: 'new:1' }] }]]);
    status.leader = '1';
    answers.set('one:2', leading([3, 'new:1']));
    await member.check();
    expect(asked).toEqual([['one:2', { type: 'transferLeader', target: 3 }]]);
    expect(changes).toHaveLength(2);
    expect(lastAddress.address).toBe('old:1');
  });

  it('records its address for a member that lacks it, although an earlier one is dead', async () => {
    jest.spyOn(view, 'find').mockReturnValue({ ...self, role: 'voter' });
    await lastAddress.note('old:1');
    status.leader = '3';
    answers.set('two:1', { ...leading([3, 'old:1']), committed: { index: 9, term: 1 } });
    await member.check();
    expect(changes).toEqual([{ readdress: [{ id: '3', address: 'new:1' }] }]);
  });

  it('records both addresses if it and another member have only the old one of each other', async () => {
    jest.spyOn(view, 'find').mockReturnValue({ ...self, role: 'voter' });
    await lastAddress.note('old:1');
    status.leader = '1';
    answers.set('one:2', leading([2, 'two:2'], [3, 'new:1']));
    const unaware = { ...leading([3, 'old:1']), committed: { index: 9, term: 1 } };
    answers.set('two:2', { ...unaware, nodeId: 7 });
    await member.check();
    expect(changes).toEqual([]);
    answers.set('two:2', { ...unaware, nodeId: 2 });
    await member.check();
    const readdress = [
      { id: '3', address: 'new:1' },
      { id: '2', address: 'two:2' },
    ];
    expect(changes).toEqual([{ readdress }]);
  });

  it('does not ask at its old address, because others may reach it by another one', async () => {
    await lastAddress.note('new:1');
    expect((await LastAddress.open(directory)).address).toBe('new:1');
    answers.set('one:1', leading([3, 'proxy:1']));
    await member.check();
    expect(asked).toEqual([]);
  });

  it('counts as removed when the leader does not list it, until a leader contacts it', async () => {
    answers.set('one:1', leading([2, 'two:1']));
    await member.check();
    expect(view.isMember).toBe(false);
    expect(view.absence).toContain('node 3 was removed from its cluster');
    status.leader = '1';
    expect(await member.check()).toBe(true);
    expect(view.isMember).toBe(true);
  });

  it('does not count as removed by a retired group, while its own is being founded', async () => {
    status.commitIndex = 0;
    const members = [{ nodeId: 7, address: 'one:1', isLeader: true, isSelf: true }];
    answers.set('one:1', { nodeId: 7, members });
    await member.check();
    expect(view.isMember).toBe(true);
  });
});
