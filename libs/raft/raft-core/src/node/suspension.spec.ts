import { afterEach, describe, expect, it } from '@jest/globals';
import { bytes } from '../core/testing/test-core.ts';
import type { Entry, NodeId } from '../core/types.ts';
import type { RaftError } from '../errors.ts';
import { prepareRebuild } from './prepare-rebuild.ts';
import { FailingStorage } from './testing/test-storages.ts';
import type { RaftNodeOptions } from './raft-node-options.ts';
import type { SnapshotOptions } from './snapshots/snapshot-options.ts';
import { TestCluster } from './testing/test-cluster.ts';
import type { TestMember } from './testing/test-cluster.ts';

const full = new Error('no space left on device');

let cluster: TestCluster | null = null;

afterEach(async () => {
  await cluster?.wait(cluster.stop());
  cluster = null;
});

async function startCluster(
  size: number,
  options: Partial<RaftNodeOptions> = {},
  snapshots: Omit<SnapshotOptions, 'store'> | null = null,
) {
  // The specs count entries, and the records of directories would be further ones.
  const c = new TestCluster(size, { ownDirectory: null, ...options }, snapshots);
  cluster = c;
  const disks = new Map<NodeId, FailingStorage>();
  for (const { id } of c.members) {
    const storage = new FailingStorage(c.clock);
    disks.set(id, storage);
    await c.startNode(id, { storage });
  }
  const diskOf = ({ node }: TestMember): FailingStorage => {
    const disk = disks.get(node.status.id);
    if (disk === undefined) throw new Error('every node has a disk');
    return disk;
  };
  const isSuspended = ({ node }: TestMember) => node.status.suspended !== null;
  return { c, diskOf, isSuspended };
}

describe('a leader whose disk refuses a write', () => {
  it('is replaced at once, and continues as a follower when the disk works again', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3);
    const old = await c.leader();
    const told: string[] = [];
    old.node.on('suspended', ({ error }) => told.push(error.message));
    old.node.on('resumed', () => told.push('resumed'));
    await c.wait(old.node.propose(bytes('before')));

    diskOf(old).fault = full;
    const lost = old.node.propose(bytes('lost?'));
    await c.clock.until(() => isSuspended(old));
    const suspendedAt = c.clock.now();
    expect(await lost).toMatchObject({ type: 'indeterminate' });
    expect(old.node.status).toMatchObject({ role: 'follower', leader: null, failed: null });
    expect(old.node.status.suspended).toMatchObject({ code: 'RAFT_FAILED', cause: full });

    const next = await c.leader([old.node.status.id]);
    expect(c.clock.now() - suspendedAt).toBeLessThan(200);
    await c.wait(next.node.propose(bytes('meanwhile')));
    await c.clock.advance(3000);
    expect(isSuspended(old)).toBe(true);
    expect(old.applied).not.toContain('meanwhile');

    diskOf(old).fault = null;
    await c.clock.until(() => !isSuspended(old), 1100);
    await c.clock.until(() => old.applied.includes('meanwhile'));
    expect(old.applied).toEqual(next.applied);
    expect(new Set(old.applied).size).toBe(old.applied.length);
    expect(told).toEqual(['the storage refused a write: no space left on device', 'resumed']);
    expect((await c.leader()).node).toBe(next.node);
  });

  it('rejects waiting and new requests with the reason', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3);
    const { node } = await c.leader();
    const member = c.get(node.status.id);
    diskOf(member).fault = full;
    c.network.isolate(node.status.id);
    const read = node.readIndex();
    void node.propose(bytes('x'));
    const failed = expect.objectContaining({ code: 'RAFT_FAILED' });
    const notLeader = expect.objectContaining({ code: 'RAFT_NOT_LEADER' });
    // The core answered it when it resigned.
    await expect(c.wait(read)).rejects.toEqual(notLeader);
    expect(isSuspended(member)).toBe(true);
    await expect(node.readIndex()).rejects.toEqual(failed);
    await expect(node.transferLeadership()).rejects.toEqual(failed);
    await expect(node.snapshot()).rejects.toEqual(failed);
    expect(await node.propose(bytes('y'))).toEqual({
      type: 'rejected',
      reason: 'the storage refused a write: no space left on device',
    });
    expect(node.offer([bytes('z')])).toBe('notLeader');
  });
});

describe('a follower whose disk refuses a write', () => {
  it('is left out while the others continue, and then receives everything exactly once', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3);
    const { node } = await c.leader();
    const follower = await c.follower();
    // Committed by the others and applied here, long before this disk has it.
    diskOf(follower).delayMs = 500;
    diskOf(follower).fault = full;
    for (let i = 0; i < 5; i++) await c.wait(node.propose(bytes(`early ${i}`)));
    await c.clock.until(() => follower.applied.length === 5);
    expect(isSuspended(follower)).toBe(false);
    await c.clock.until(() => isSuspended(follower));
    for (let i = 0; i < 5; i++) await c.wait(node.propose(bytes(`late ${i}`)));

    diskOf(follower).fault = null;
    diskOf(follower).delayMs = 0;
    await c.clock.until(() => follower.applied.length >= 10);
    await c.wait(node.propose(bytes('last')));
    await c.clock.until(() => follower.applied.includes('last'));
    expect(follower.applied).toEqual(c.get(node.status.id).applied);
  });

  it('makes no snapshot until its disk has all the entries that it has applied', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3, {}, { trailingBytes: 0 });
    const { node } = await c.leader();
    const follower = await c.follower();
    await c.wait(node.propose(bytes('stored')));
    await c.clock.advance(200);
    diskOf(follower).delayMs = 500;
    diskOf(follower).fault = full;
    await c.wait(node.propose(bytes('applied only')));
    await c.clock.until(() => follower.applied.length === 2 && isSuspended(follower));
    c.network.isolate(follower.node.status.id);
    diskOf(follower).fault = null;
    await c.clock.until(() => !isSuspended(follower));
    expect(follower.node.status.lastIndex).toBe(2);
    expect(await c.wait(follower.node.snapshot())).toBe(0);
    c.network.heal();
    await c.clock.until(() => follower.node.status.appliedIndex >= 3);
    expect(await c.wait(follower.node.snapshot())).toBeGreaterThanOrEqual(3);
    await c.wait(c.leader());
    expect(follower.applied).toEqual(['stored', 'applied only']);
  });

  it('accepts a new leader’s entries in place of those of a deposed one on its disk', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3);
    const old = await c.leader();
    const { id } = old.node.status;
    await c.wait(old.node.propose(bytes('common')));
    await c.clock.advance(200);
    c.network.isolate(id);
    for (let i = 0; i < 3; i++) old.node.offer([bytes(`lost ${i}`)]);
    const { node } = await c.leader([id]);
    for (let i = 0; i < 5; i++) await c.wait(node.propose(bytes(`kept ${i}`)));
    // It follows the new leader, applies its entries, and fails to replace its own entries by them.
    diskOf(old).delayMs = 500;
    diskOf(old).fault = full;
    diskOf(old).refuses = ({ truncateFrom }) => truncateFrom !== null;
    c.network.heal();
    await c.clock.until(() => old.applied.length === 6 && isSuspended(old));
    c.network.isolate(id);
    diskOf(old).fault = null;
    await c.clock.until(() => !isSuspended(old));
    expect(old.node.status.lastIndex).toBe(5);
    c.network.heal();
    await c.wait(node.propose(bytes('last')));
    await c.clock.until(() => old.applied.includes('last'));
    expect(old.applied).toEqual(c.get(node.status.id).applied);
  });

  it('receives a snapshot if the others no longer have the entries that it lacks', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3, {}, { trailingBytes: 0 });
    const { node, applied } = await c.leader();
    const follower = await c.follower();
    diskOf(follower).fault = full;
    for (let i = 0; i < 5; i++) await c.wait(node.propose(bytes(`${i}`)));
    await c.clock.until(() => isSuspended(follower));
    await c.wait(node.snapshot());
    diskOf(follower).fault = null;
    await c.clock.until(() => follower.applied.length === 5);
    expect(follower.applied).toEqual(applied);
    expect(follower.node.status.snapshotIndex).toBe(node.status.snapshotIndex);
  });

  it('ends if a snapshot of the leader would set its state back, and can then restart from its storage', async () => {
    const { c, diskOf, isSuspended } = await startCluster(3, {}, { trailingBytes: 0 });
    const { node } = await c.leader();
    const follower = await c.follower();
    await c.wait(node.propose(bytes('stored')));
    await c.clock.advance(200);
    diskOf(follower).delayMs = 500;
    diskOf(follower).fault = full;
    for (let i = 0; i < 3; i++) await c.wait(node.propose(bytes(`early ${i}`)));
    await c.wait(node.snapshot());
    for (let i = 0; i < 3; i++) await c.wait(node.propose(bytes(`late ${i}`)));
    await c.clock.until(() => follower.applied.length === 7 && isSuspended(follower));
    diskOf(follower).delayMs = 0;
    diskOf(follower).fault = null;
    await c.clock.until(() => follower.node.status.failed !== null);
    expect(follower.node.status.failed?.message).toMatch(/would go back; a restart begins from/);
    await c.stopNode(follower.node.status.id);
    const again = await c.startNode(follower.node.status.id, { storage: diskOf(follower) });
    await c.clock.until(() => again.applied.length === 7);
    expect(again.applied).toEqual(c.get(node.status.id).applied);
  });
});

describe('a single node whose disk refuses a write', () => {
  it('continues to serve reads, because no other node can have written', async () => {
    const { c, diskOf, isSuspended } = await startCluster(1, { readStamp: () => 77 });
    const leader = await c.leader();
    const { node, applied } = leader;
    await c.wait(node.propose(bytes('x')));
    diskOf(leader).fault = full;
    void node.propose(bytes('y'));
    await c.clock.until(() => isSuspended(leader));
    expect(await node.read(() => applied)).toEqual(['x']);
    expect(await node.readIndex()).toEqual({ index: 2, stamp: 0 });
    diskOf(leader).fault = null;
    await c.leader();
    expect(await c.wait(node.propose(bytes('z')))).toMatchObject({ type: 'committed' });
    expect(applied).toEqual(['x', 'z']);
  });

  it('serves no reads after a restart until it has applied what it acknowledged before', async () => {
    const { c, diskOf, isSuspended } = await startCluster(1);
    const before = await c.leader();
    await c.wait(before.node.propose(bytes('x')));
    const storage = diskOf(before);
    await c.stopNode('a');
    storage.fault = full;
    const again = await c.startNode('a', { storage });
    await c.clock.until(() => isSuspended(again));
    const read = () => again.node.read(() => again.applied);
    await expect(read()).rejects.toMatchObject({ code: 'RAFT_FAILED' });
    storage.fault = null;
    await c.leader();
    expect(await c.wait(read())).toEqual(['x']);
  });

  it.each([
    ['serves reads that lack an entry which nobody has applied', [], { index: 1, stamp: 0 }],
    ['serves no reads that lack an entry which a learner may have applied', ['b'], 'RAFT_FAILED'],
  ])('%s', async (_, learners, expected) => {
    const members = [
      { id: 'a', address: 'a', role: 'voter' as const },
      ...learners.map((id) => ({ id, address: id, role: 'learner' as const })),
    ];
    const readyFor = (entries: readonly Entry[]) =>
      entries.some(({ kind }) => kind === 'command') ? new Promise(() => undefined) : 1;
    const stateMachine = { apply: () => undefined, readyFor };
    const { c, diskOf, isSuspended } = await startCluster(1, { members, stateMachine });
    const leader = await c.leader();
    await c.clock.advance(100);
    leader.node.offer([bytes('committed')]);
    await c.clock.until(() => leader.node.status.commitIndex === 2);
    diskOf(leader).fault = full;
    leader.node.offer([bytes('refused')]);
    await c.clock.until(() => isSuspended(leader));
    expect(await leader.node.readIndex().catch(({ code }: RaftError) => code)).toEqual(expected);
  });

  it('serves no reads while it is being rebuilt, because it may see only its own past', async () => {
    const c = (cluster = new TestCluster(1));
    const storage = new FailingStorage(c.clock);
    await prepareRebuild(storage, { term: 3, commitIndex: 9 });
    storage.fault = full;
    const { node } = await c.startNode('a', { storage });
    const leader = c.network.transport('b');
    const ignore = () => undefined;
    await leader.start({ message: ignore, peerUnreachable: ignore, peerClosed: ignore });
    leader.setPeers([{ id: 'a', address: 'a' }]);
    leader.send('a', { type: 'heartbeat', term: 4, commitIndex: 0, round: 1 });
    await c.clock.until(() => node.status.suspended !== null);
    await expect(node.readIndex()).rejects.toMatchObject({ code: 'RAFT_FAILED' });
  });

  it('tries again at the given interval', async () => {
    const { c, diskOf, isSuspended } = await startCluster(1, { storageRetryMs: 200 });
    const leader = await c.leader();
    const disk = diskOf(leader);
    disk.fault = full;
    leader.node.offer([bytes('x')]);
    await c.clock.until(() => isSuspended(leader));
    expect(disk.opened).toBe(1);
    await c.clock.advance(1050);
    expect(disk.opened).toBe(6);
    disk.openFault = full;
    await c.clock.advance(1000);
    disk.openFault = null;
    disk.fault = null;
    await c.clock.until(() => !isSuspended(leader), 200);
  });

  it('tries less and less often while its disk accepts small writes and refuses large ones', async () => {
    const { c, diskOf } = await startCluster(1, { storageRetryMs: 100 });
    const leader = await c.leader();
    const disk = diskOf(leader);
    disk.fault = full;
    disk.refuses = ({ entries }) => entries.length > 0;
    leader.node.offer([bytes('x')]);
    // Each time it comes back, it becomes leader immediately, and the write of its first entry
    // fails.
    await c.clock.advance(100 * (1 + 2 + 4 + 8) + 150);
    expect(disk.opened).toBe(1 + 4);
    await c.clock.advance(10_000);
    expect(disk.opened).toBeLessThan(1 + 4 + 8);
    disk.fault = null;
    await c.clock.advance(1700);
    expect(leader.node.status).toMatchObject({ suspended: null, role: 'leader' });
  });

  it('can be stopped in this state, and closes the storage', async () => {
    const { c, diskOf, isSuspended } = await startCluster(1);
    const leader = await c.leader();
    const disk = diskOf(leader);
    disk.fault = full;
    leader.node.offer([bytes('x')]);
    await c.clock.until(() => isSuspended(leader));
    await c.stopNode('a');
    await expect(leader.node.readIndex()).rejects.toMatchObject({ code: 'RAFT_STOPPED' });
    const { opened } = disk;
    await c.clock.advance(5000);
    expect(disk.opened).toBe(opened);
    await disk.open();
  });
});

describe('a permanent error', () => {
  const damaged = new Error('damaged');

  it('ends the node', async () => {
    const { c, diskOf, isSuspended } = await startCluster(1);
    const leader = await c.leader();
    const disk = diskOf(leader);
    disk.isPermanent = (error) => error === damaged;
    disk.fault = damaged;
    leader.node.offer([bytes('x')]);
    await c.clock.until(() => leader.node.status.failed !== null);
    expect(isSuspended(leader)).toBe(false);
    expect(leader.node.status.failed).toMatchObject({ code: 'RAFT_FAILED', cause: damaged });
  });

  it('ends the node also when the storage is opened again', async () => {
    const { c, diskOf, isSuspended } = await startCluster(1);
    const leader = await c.leader();
    const disk = diskOf(leader);
    disk.isPermanent = (error) => error === damaged;
    disk.fault = full;
    leader.node.offer([bytes('x')]);
    await c.clock.until(() => isSuspended(leader));
    disk.openFault = damaged;
    await c.clock.until(() => leader.node.status.failed !== null);
    await expect(leader.node.readIndex()).rejects.toMatchObject({ code: 'RAFT_FAILED' });
    await leader.node.stop();
  });
});
