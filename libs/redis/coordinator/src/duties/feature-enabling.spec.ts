import { afterEach, describe, expect, it } from '@jest/globals';
import { inMemory, newestRevision, revision } from '@kiwi/keyspace';
import { isFeaturesEntry } from '@kiwi/state-machine';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

const revisions = () => cluster.nodes.map(({ keyspace }) => keyspace.revision);
const allNewest = () => cluster.until(() => revisions().every((one) => one === newestRevision));

/** For each entry of the state machine, whether it enables features. */
async function enablingEntries({ disk, raft }: MemoryNode): Promise<boolean[]> {
  const entries = await disk.read(1, raft.status.persistedIndex, Infinity);
  const commands = entries.filter(({ kind }) => kind === 'command');
  return commands.map(({ data }) => isFeaturesEntry(Buffer.from(data)));
}

describe('a new cluster', () => {
  it.each([1, 3])('of %i enables all features once, before its first command', async (size) => {
    cluster = await MemoryCluster.start(size);
    await cluster.client(cluster.nodes[0] as MemoryNode).run('SET', 'a', '1');
    await cluster.sleep(1_000);
    expect(await enablingEntries(await cluster.leader())).toEqual([true, false]);
    expect(revisions()).toEqual(Array(size).fill(newestRevision));
  });

  it('does not wait for a member that has not started yet', async () => {
    cluster = await MemoryCluster.start(3);
    cluster.unheard.add('3');
    await cluster.crash(cluster.nodes[2] as MemoryNode);
    await cluster.client(await cluster.leader()).run('SET', 'a', '1');
    expect(await enablingEntries(await cluster.leader())).toEqual([true, false]);
  });
});

describe('the limits of size', () => {
  it.each(['leader', 'follower'])('begin on all members when a %s has a budget', async (role) => {
    cluster = await MemoryCluster.start(3);
    await allNewest();
    await cluster.sleep(1_000);
    const limits = () => cluster.nodes.map(({ keyspace }) => keyspace.hasSizeLimits);
    expect(limits()).toEqual([false, false, false]);
    const leader = await cluster.leader();
    const follower = cluster.nodes.find((node) => node !== leader) as MemoryNode;
    const { keyspace } = role === 'leader' ? leader : follower;
    keyspace.diskSettings = { ...inMemory, memoryBytes: 1 << 20 };
    keyspace.settle();
    await cluster.until(() => !limits().includes(false));
    expect(cluster.nodes.filter((node) => node.keyspace.disk !== null)).toHaveLength(1);
  });
});

describe('a cluster with a member of an earlier release', () => {
  async function startMixed(): Promise<MemoryNode> {
    cluster = await MemoryCluster.start(3, {}, { earlierReleases: ['1', '2', '3'] });
    const leader = await cluster.leader();
    await cluster.client(leader).run('SET', 'a', '1');
    cluster.earlierReleases.clear();
    return leader;
  }

  it('keeps the previous revision until that member is upgraded', async () => {
    const leader = await startMixed();
    cluster.earlierReleases.add(leader.id === '1' ? '2' : '1');
    await cluster.sleep(1_000);
    expect(await enablingEntries(leader)).toEqual([true, false]);
    expect(revisions()).toEqual(Array(3).fill(revision.eighth));
    cluster.earlierReleases.clear();
    await allNewest();
    expect(await enablingEntries(leader)).toEqual([true, false, true]);
  });

  it('waits until that member, once removed, gets no more entries', async () => {
    const leader = await startMixed();
    const old = await cluster.follower();
    cluster.earlierReleases.add(old.id);
    cluster.isolate(old);
    void leader.raft.changeMembership({ remove: [old.id] });
    await cluster.until(() => leader.keyspace.revision === newestRevision);
    expect(leader.raft.status.hasPartingPeers).toBeUndefined();
  });

  it('keeps the previous revision while the release of a member is unknown', async () => {
    const leader = await startMixed();
    cluster.unheard.add(leader.id === '1' ? '2' : '1');
    await cluster.sleep(1_000);
    expect(await enablingEntries(leader)).toEqual([true, false]);
  });
});

describe('a manual upgrade', () => {
  it('holds the new features while one member wants that, until it is finalized', async () => {
    cluster = await MemoryCluster.start(3, {}, { holding: ['1', '2', '3'] });
    const leader = await cluster.leader();
    cluster.holding.delete(leader.id);
    await cluster.sleep(1_000);
    expect(revisions()).toEqual(Array(3).fill(revision.eighth));
    const supported = cluster.nodes.map(({ coordinator }) =>
      coordinator.logFeatures.isSupported('ninthRevision'),
    );
    expect(supported).toEqual([false, false, false]);
    leader.coordinator.finalizeUpgrade();
    await allNewest();
  });

  it('holds them in a standalone node', async () => {
    cluster = await MemoryCluster.start(1, {}, { holding: ['1'] });
    await cluster.client(await cluster.leader()).run('SET', 'a', '1');
    expect(revisions()).toEqual([revision.eighth]);
  });

  it('is not finalized beside a member of the previous release, not even later', async () => {
    cluster = await MemoryCluster.start(3, {}, { holding: ['1', '2', '3'] });
    const leader = await cluster.leader();
    cluster.earlierReleases.add((await cluster.follower()).id);
    leader.coordinator.finalizeUpgrade();
    cluster.earlierReleases.clear();
    await cluster.sleep(1_000);
    expect(revisions()).toEqual(Array(3).fill(revision.eighth));
  });
});

describe('an enabled feature', () => {
  it('stays on for nodes that have forgotten what a dead member supports', async () => {
    cluster = await MemoryCluster.start(3);
    await allNewest();
    const dead = await cluster.leader();
    await cluster.crash(dead);
    cluster.unheard.add(dead.id);
    await cluster.leader();
    const supported = cluster.nodes.map(({ coordinator }) =>
      coordinator.logFeatures.isSupported('ninthRevision'),
    );
    expect(supported).toEqual([true, true]);
  });
});
