import { afterEach, describe, expect, it } from '@jest/globals';
import type { NodeId } from '../core/types.ts';
import { planForcedRestart } from './forced-restart.ts';
import { foundCluster } from './founding.ts';
import { DirectoryCluster } from './testing/directory-cluster.ts';
import type { Directory } from './testing/directory-cluster.ts';

let cluster: DirectoryCluster;

afterEach(() => cluster.stop());

async function found(ids = 'abc', options = {}) {
  cluster = new DirectoryCluster(3);
  cluster.common = options;
  await cluster.startAll(ids);
}

describe('A member with an empty directory', () => {
  it('elects nobody who lacks an acknowledged write, and is rebuilt later', async () => {
    await found();
    await cluster.whole();
    await cluster.stopAll('c');
    await cluster.write('x');
    await cluster.stopAll('ab');
    await cluster.startIn('b', cluster.emptyDirectory());
    const waiting = await cluster.startIn('c');
    await cluster.pass(20_000);
    expect(cluster.leaders).toEqual([]);
    expect(waiting.status.uncounted).toEqual(['b']);
    await cluster.startIn('a');
    await cluster.whole('x');
  });

  it('is rebuilt if it was the leader, and again if it loses that directory too', async () => {
    await found();
    await cluster.write('x');
    await cluster.whole('x');
    const { id } = (await cluster.leader()).node.status;
    await cluster.stopAll(id);
    const replaced: NodeId[] = [];
    for (const { node } of cluster.running)
      node.on('directoryReplaced', ({ peer }) => replaced.push(peer));
    await cluster.startIn(id, cluster.emptyDirectory());
    await cluster.clock.until(() => replaced.length > 0);
    await cluster.stopAll(id);
    await cluster.startIn(id, cluster.emptyDirectory());
    await cluster.whole('x');
    expect(replaced).toEqual([id, id]);
  });

  it('counts again if its directory returns, as after a missing mount', async () => {
    await found();
    await cluster.write('x');
    await cluster.whole('x');
    const unmounted = cluster.directories.get('b');
    await cluster.stopAll('ab');
    await cluster.startIn('b', cluster.emptyDirectory());
    await cluster.pass(10_000);
    expect(cluster.leaders).toEqual([]);
    await cluster.stopAll('b');
    await cluster.startIn('b', unmounted);
    await cluster.write('y');
  });

  it('leaves its former directory the voter until it has caught up', async () => {
    await found();
    await cluster.write('x');
    await cluster.whole('x');
    const leader = (await cluster.leader()).node.status.id;
    const { id } = (await cluster.follower()).node.status;
    const unmounted = cluster.directories.get(id);
    await cluster.stopAll(id);
    const stalled = cluster.emptyDirectory();
    const write = stalled.storage.write.bind(stalled.storage);
    let resume = (): void => undefined;
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    stalled.storage.write = async (batch) => {
      if (batch.entries.length > 0) await resumed;
      return write(batch);
    };
    await cluster.startIn(id, stalled);
    await cluster.pass(10_000);
    expect(cluster.get(leader).node.status.uncounted).toEqual([id]);
    await cluster.stopAll(leader);
    resume();
    await cluster.stopAll(id);
    await cluster.startIn(id, unmounted);
    await cluster.write('y');
  });

  it('makes no quorum while it catches up', async () => {
    await found();
    await cluster.write('x');
    await cluster.whole('x');
    const { node } = await cluster.leader();
    const others = [...'abc'].filter((id) => id !== node.status.id);
    await cluster.stopAll(others.join(''));
    const replacement = await cluster.startIn(others[0] as NodeId, cluster.emptyDirectory());
    const { commitIndex } = node.status;
    void node.propose(new TextEncoder().encode('y')).catch(() => undefined);
    await cluster.pass(5_000);
    expect(replacement.status.lastIndex).toBeGreaterThan(commitIndex);
    expect(node.status.commitIndex).toBe(commitIndex);
    expect(cluster.leaders).toEqual([]);
  });
});

describe('Bootstrap', () => {
  it('waits for all founders, so two emptied ones begin nothing', async () => {
    await found('ab');
    await cluster.pass(20_000);
    expect(cluster.leaders).toEqual([]);
    await cluster.startIn('c');
    await cluster.write('x');
    await cluster.stopAll('abc');
    for (const id of 'ab') await cluster.startIn(id, cluster.emptyDirectory());
    await cluster.pass(20_000);
    await cluster.startIn('c');
    await cluster.pass(20_000);
    expect(cluster.leaders).toEqual([]);
  });

  it('never lets a new cluster overwrite a member of the old one', async () => {
    await found();
    await cluster.write('old');
    await cluster.whole('old');
    await cluster.write('older');
    await cluster.stopAll('abc');
    const unmounted = cluster.directories.get('c');
    for (const id of 'abc') await cluster.startIn(id, cluster.emptyDirectory());
    await cluster.whole();
    await cluster.stopAll('c');
    for (const text of 'vwxyz') await cluster.write(text);
    const reporters = new Set<NodeId>();
    await cluster.startIn('c', unmounted);
    for (const { node } of cluster.running)
      node.on('otherCluster', () => reporters.add(node.status.id));
    await cluster.pass(20_000);
    expect(cluster.get('c').applied[0]).toBe('old');
    expect(cluster.get('c').node.leader).toBeNull();
    expect(reporters).toEqual(new Set('abc'));
  });
});

describe('A member that the first record leaves out', () => {
  async function foundWithoutC() {
    await found('');
    for (const id of 'abc') {
      const directory = cluster.emptyDirectory();
      await foundCluster(directory.storage, cluster.members);
      cluster.directories.set(id, directory);
    }
    await cluster.startAll('ab');
    await cluster.write('x');
    await cluster.pass(5_000);
  }

  it('counts once a leader has met it', async () => {
    await foundWithoutC();
    await cluster.startIn('c');
    await cluster.whole('x');
    await cluster.stopAll('a');
    await cluster.write('y');
  });

  it('does not count before', async () => {
    await foundWithoutC();
    await cluster.stopAll((await cluster.leader()).node.status.id);
    await cluster.startIn('c');
    await cluster.pass(20_000);
    expect(cluster.leaders).toEqual([]);
  });
});

describe('An old copy of a directory', () => {
  it('stops, even if only a restarted follower knows of the later start', async () => {
    await found();
    await cluster.whole();
    await cluster.stopAll('b');
    const copy = await cluster.copyOf('b');
    await cluster.startIn('b');
    await cluster.pass(5_000);
    await cluster.stopAll('c');
    await cluster.write('x');
    await cluster.stopAll('ab');
    const old = await cluster.startIn('b', copy);
    await cluster.startIn('c');
    await cluster.pass(20_000);
    expect(old.status.failed?.cause).toMatchObject({ code: 'RAFT_OLD_COPY' });
    expect(cluster.leaders).toEqual([]);
    await cluster.stopAll('b');
    await cluster.startIn('b', cluster.emptyDirectory());
    await cluster.startIn('a');
    await cluster.whole('x');
  });
});

describe('The records', () => {
  it('begin only when the application allows it', async () => {
    let isAllowed = false;
    await found('abc', { mayRecordDirectories: () => isAllowed });
    await cluster.write('x');
    await cluster.pass(5_000);
    expect((await cluster.leader()).node.membership.directories).toBeUndefined();
    isAllowed = true;
    await cluster.whole('x');
  });

  it('leave an idle log alone', async () => {
    await found();
    await cluster.write('x');
    await cluster.pass(70_000);
    const { node } = await cluster.leader();
    const { lastIndex } = node.status;
    await cluster.pass(130_000);
    expect(node.status.lastIndex).toBe(lastIndex);
  });

  it('leave each node the addresses of its initial members', async () => {
    await found('ab');
    const members = cluster.members.map((one) => ({ ...one, address: `proxy-${one.id}` }));
    cluster.common = { members };
    const node = await cluster.startIn('c');
    await cluster.whole();
    expect(node.membership.members).toEqual(members);
  });

  it('refuse voters that could form no quorum', async () => {
    await found();
    await cluster.whole();
    await cluster.pass(5_000);
    const { node } = await cluster.leader();
    const addVoters = [...'def'].map((id) => ({ id, address: id }));
    await expect(node.changeMembership({ addVoters })).rejects.toThrow('add learners first');
  });
});

it('begins no cluster while the application knows of one', async () => {
  let mayBootstrap = false;
  await found('abc', { mayBootstrap: () => mayBootstrap });
  await cluster.pass(10_000);
  expect(cluster.leaders).toEqual([]);
  mayBootstrap = true;
  await cluster.write('first');
  mayBootstrap = false;
  await cluster.stopAll((await cluster.leader()).node.status.id);
  await cluster.write('second');
});

it('keeps its origin through a forced restart, because new members replay the old log', async () => {
  await found();
  await cluster.whole();
  const origin = (await cluster.leader()).node.membership.directories?.origin;
  await cluster.stopAll('abc');
  const { id, storage } = cluster.directories.get('c') as Directory;
  await storage.write(
    planForcedRestart(await storage.open(), null, { id: 'c', address: 'c' }).write,
  );
  await storage.close();
  const survivor = await cluster.startIn('c');
  await cluster.write('alone');
  expect(survivor.membership.directories).toMatchObject({ origin, records: [{ directory: id }] });
});
