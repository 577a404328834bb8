import { afterEach, describe, expect, it } from '@jest/globals';
import type { DirectoryConfig } from '../core/config.ts';
import type { NodeId } from '../core/types.ts';
import { MemoryLogStorage } from '../memory/memory-log-storage.ts';
import { planForcedRestart } from './forced-restart.ts';
import type { NodeOptions } from './raft-node-options.ts';
import { TestCluster } from './testing/test-cluster.ts';

interface Directory {
  readonly id: number;
  readonly storage: MemoryLogStorage;
}

let cluster: TestCluster;
let common: Partial<NodeOptions>;
let bootstrap: NonNullable<DirectoryConfig['bootstrap']>;
const directories = new Map<NodeId, Directory>();
let lastId = 0;

afterEach(() => cluster.stop());

const emptyDirectory = (): Directory => ({ id: ++lastId, storage: new MemoryLogStorage() });

async function start(id: NodeId, directory = directories.get(id) ?? emptyDirectory()) {
  directories.set(id, directory);
  const own = { storage: directory.storage, ownDirectory: { id: directory.id, bootstrap } };
  return (await cluster.startNode(id, { ...own, ...common })).node;
}

async function found(ids = 'abc', mode: typeof bootstrap = 'majority', options = {}) {
  [cluster, bootstrap, common] = [new TestCluster(3), mode, options];
  directories.clear();
  for (const id of ids) await start(id);
}

async function write(text: string): Promise<void> {
  const { node } = await cluster.leader();
  const outcome = await cluster.wait(node.propose(new TextEncoder().encode(text)));
  expect(outcome.type).toBe('committed');
}

async function stop(ids: string): Promise<void> {
  for (const id of ids) await cluster.stopNode(id);
}

const pass = (ms: number) => cluster.clock.reaches(() => false, ms);
const leaders = () => cluster.running.filter(({ node }) => node.role === 'leader');

/** Waits until all three vote with their present directories, and have applied these texts. */
function whole(...texts: string[]): Promise<void> {
  return cluster.clock.until(() =>
    cluster.running.every(({ node: { membership }, applied }) => {
      const records = membership.directories?.records ?? [];
      const recorded = records.filter((one) => directories.get(one.member)?.id === one.directory);
      const voters = membership.members.filter(({ role }) => role === 'voter');
      const isSettled = voters.length === 3 && membership.outgoing.length === 0;
      return isSettled && recorded.length === 3 && applied.join() === texts.join();
    }),
  );
}

async function copyOf({ id, storage }: Directory): Promise<Directory> {
  const { hardState, lastIndex } = await storage.open();
  const entries = await storage.read(1, lastIndex, Infinity);
  await storage.close();
  const copy = new MemoryLogStorage();
  await copy.open();
  await copy.write({ hardState, reset: null, truncateFrom: null, entries });
  await copy.close();
  return { id, storage: copy };
}

describe('A member with an empty directory', () => {
  it('elects nobody who lacks an acknowledged write, and is rebuilt later', async () => {
    await found();
    await whole();
    await stop('c');
    await write('x');
    await stop('ab');
    await start('b', emptyDirectory());
    const waiting = await start('c');
    await pass(20_000);
    expect(leaders()).toEqual([]);
    expect(waiting.status.uncounted).toEqual(['b']);
    await start('a');
    await whole('x');
  });

  it('is rebuilt if it was the leader, and again if it loses that directory too', async () => {
    await found();
    await write('x');
    await whole('x');
    const { id } = (await cluster.leader()).node.status;
    await stop(id);
    const replaced: NodeId[] = [];
    for (const { node } of cluster.running)
      node.on('directoryReplaced', ({ peer }) => replaced.push(peer));
    await start(id, emptyDirectory());
    await cluster.clock.until(() => replaced.length > 0);
    await stop(id);
    await start(id, emptyDirectory());
    await whole('x');
    expect(replaced).toEqual([id, id]);
  });

  it('counts again if its directory returns, as after a missing mount', async () => {
    await found();
    await write('x');
    await whole('x');
    const unmounted = directories.get('b');
    await stop('ab');
    await start('b', emptyDirectory());
    await pass(10_000);
    expect(leaders()).toEqual([]);
    await stop('b');
    await start('b', unmounted);
    await write('y');
  });
});

describe('Bootstrap', () => {
  it('needs only a majority by default, and the last founder counts once it is met', async () => {
    await found('ab');
    await write('x');
    await start('c');
    await whole('x');
    await stop('a');
    await write('y');
  });

  it('does not count a founder that no leader has met', async () => {
    await found('ab');
    await write('x');
    await stop('a');
    await start('c');
    await pass(20_000);
    expect(leaders()).toEqual([]);
  });

  it('waits for all founders on request, so two emptied ones begin nothing', async () => {
    await found('ab', 'all');
    await pass(20_000);
    expect(leaders()).toEqual([]);
    await start('c');
    await write('x');
    await stop('abc');
    for (const id of 'ab') await start(id, emptyDirectory());
    await pass(20_000);
    await start('c');
    await pass(20_000);
    expect(leaders()).toEqual([]);
  });

  it('never lets a new cluster overwrite a member of the old one', async () => {
    await found();
    await write('old');
    await whole('old');
    await write('older');
    await stop('abc');
    for (const id of 'ab') await start(id, emptyDirectory());
    for (const text of 'vwxyz') await write(text);
    const reporters = new Set<NodeId>();
    await start('c');
    for (const { node } of cluster.running)
      node.on('otherCluster', () => reporters.add(node.status.id));
    await pass(20_000);
    expect(cluster.get('c').applied[0]).toBe('old');
    expect(cluster.get('c').node.leader).toBeNull();
    expect(reporters).toEqual(new Set('abc'));
  });
});

describe('An old copy of a directory', () => {
  it('stops, even if only a restarted follower knows of the later start', async () => {
    await found();
    await whole();
    await stop('b');
    const copy = await copyOf(directories.get('b') as Directory);
    await start('b');
    await pass(5_000);
    await stop('c');
    await write('x');
    await stop('ab');
    const old = await start('b', copy);
    await start('c');
    await pass(20_000);
    expect(old.status.failed?.cause).toMatchObject({ code: 'RAFT_OLD_COPY' });
    expect(leaders()).toEqual([]);
    await stop('b');
    await start('b', emptyDirectory());
    await start('a');
    await whole('x');
  });
});

describe('The records', () => {
  it('begin only when the application allows it', async () => {
    let isAllowed = false;
    await found('abc', 'majority', { mayRecordDirectories: () => isAllowed });
    await write('x');
    await pass(5_000);
    expect((await cluster.leader()).node.membership.directories).toBeUndefined();
    isAllowed = true;
    await whole('x');
  });

  it('leave an idle log alone', async () => {
    await found();
    await write('x');
    await pass(70_000);
    const { node } = await cluster.leader();
    const { lastIndex } = node.status;
    await pass(130_000);
    expect(node.status.lastIndex).toBe(lastIndex);
  });

  it('leave each node the addresses of its initial members', async () => {
    await found('ab');
    const members = cluster.members.map((one) => ({ ...one, address: `proxy-${one.id}` }));
    common = { members };
    const node = await start('c');
    await whole();
    expect(node.membership.members).toEqual(members);
  });

  it('refuse voters that could form no quorum', async () => {
    await found();
    await whole();
    await pass(5_000);
    const { node } = await cluster.leader();
    const addVoters = [...'def'].map((id) => ({ id, address: id }));
    await expect(node.changeMembership({ addVoters })).rejects.toThrow('add learners first');
  });
});

it('begins no cluster while the application knows of one', async () => {
  let mayBootstrap = false;
  await found('abc', 'majority', { mayBootstrap: () => mayBootstrap });
  await pass(10_000);
  expect(leaders()).toEqual([]);
  mayBootstrap = true;
  await write('first');
  mayBootstrap = false;
  await stop((await cluster.leader()).node.status.id);
  await write('second');
});

it('keeps its origin through a forced restart, because new members replay the old log', async () => {
  await found();
  await whole();
  const origin = (await cluster.leader()).node.membership.directories?.origin;
  await stop('abc');
  const { id, storage } = directories.get('c') as Directory;
  await storage.write(
    planForcedRestart(await storage.open(), null, { id: 'c', address: 'c' }).write,
  );
  await storage.close();
  const survivor = await start('c');
  await write('alone');
  expect(survivor.membership.directories).toMatchObject({ origin, records: [{ directory: id }] });
});
