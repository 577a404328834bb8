import { afterEach, describe, expect, it } from '@jest/globals';
import type { NodeId } from '../core/types.ts';
import { DirectoryCluster } from './testing/directory-cluster.ts';
import type { Directory } from './testing/directory-cluster.ts';

let cluster: DirectoryCluster;

afterEach(() => cluster.stop());

/** Returns copies of a and b, which lack the write `new`. All members are stopped afterwards. */
async function copiesBeforeWrite(): Promise<Map<NodeId, Directory>> {
  cluster = new DirectoryCluster(3, {}, { logBytes: 2 ** 30, trailingBytes: 0 });
  await cluster.startAll('abc');
  await cluster.write('old');
  await cluster.whole('old');
  await cluster.pass(3_000);
  await cluster.stopAll('abc');
  const copies = new Map<NodeId, Directory>();
  for (const id of 'ab') copies.set(id, await cluster.copyOf(id));
  await cluster.startAll('abc');
  await cluster.write('new');
  await cluster.pass(3_000);
  await cluster.write('newer');
  await cluster.whole('old', 'new', 'newer');
  await cluster.stopAll('abc');
  return copies;
}

async function restore(copies: ReadonlyMap<NodeId, Directory>): Promise<void> {
  for (const [id, copy] of copies) await cluster.startIn(id, copy);
}

/** The member keeps what it has committed and serves nothing, while the others go on. */
async function expectForkOfC(): Promise<void> {
  const node = await cluster.startIn('c');
  const { lastIndex } = node.status;
  const reads: Promise<unknown>[] = [];
  for (let ms = 0; ms < 10_000; ms += 20) {
    reads.push(node.readIndex().then(Boolean, () => false));
    await cluster.pass(20);
  }
  const answered = await cluster.wait(Promise.all(reads));
  expect(answered.filter(Boolean).length).toBe(0);
  expect(node.status).toMatchObject({ leader: null, lastIndex, failed: null });
  expect(cluster.get('c').applied.slice(0, 2)).toEqual(['old', 'new']);
  const peersOf = (id: NodeId) => cluster.get(id).node.status.forks?.map(({ peer }) => peer);
  expect([peersOf('a'), peersOf('b')]).toEqual([['c'], ['c']]);
  expect(peersOf('c')).toContain(cluster.leaders[0]?.status.id);
  await cluster.write('later', ['c']);
}

describe('Two old copies that can reach the third member', () => {
  it('elect nobody, although they campaign long before it', async () => {
    const copies = await copiesBeforeWrite();
    await restore(copies);
    cluster.common = { electionTimeoutMinMs: 1_000, electionTimeoutMaxMs: 600_000 };
    await cluster.startIn('c');
    await cluster.pass(10_000);
    expect(cluster.leaders).toEqual([]);
    for (const id of 'ab')
      expect(cluster.get(id).node.status.failed?.cause).toMatchObject({ code: 'RAFT_OLD_COPY' });
  });

  it('elect nobody while it still believes in its last leader', async () => {
    const copies = await copiesBeforeWrite();
    await cluster.startAll('ab');
    // After a loss of power, nobody hears that a connection has closed.
    const transport = cluster.network.transport('c');
    const start = transport.start.bind(transport);
    transport.start = (handler) => start({ ...handler, peerClosed: () => undefined });
    cluster.common = { transport, electionTimeoutMinMs: 60_000, electionTimeoutMaxMs: 70_000 };
    const node = await cluster.startIn('c');
    await cluster.leader();
    await cluster.pass(3_000);
    await cluster.stopAll('ab');
    expect(node.leader).not.toBeNull();
    cluster.common = {};
    await restore(copies);
    const elected: NodeId[] = [];
    for (const { node: one } of cluster.running)
      one.on('role', ({ role }) => role === 'leader' && elected.push(one.status.id));
    await cluster.pass(10_000);
    expect(elected).toEqual([]);
  });

  it('wait for its entries if no record shows that they are old', async () => {
    cluster = new DirectoryCluster(3);
    await cluster.startAll('abc');
    await cluster.write('old');
    await cluster.pass(3_000);
    const copies = new Map<NodeId, Directory>();
    for (const id of 'ab') copies.set(id, await cluster.copyOf(id));
    for (const text of ['new', 'newer']) await cluster.write(text);
    await cluster.whole('old', 'new', 'newer');
    await cluster.stopAll('abc');
    await restore(copies);
    await cluster.startIn('c');
    await cluster.pass(500);
    await cluster.stopAll('c');
    await cluster.pass(10_000);
    expect(cluster.leaders).toEqual([]);
    expect(cluster.get('a').node.status.peerAhead).toBe('c');
    await cluster.startIn('c');
    await cluster.whole('old', 'new', 'newer');
  });
});

it('an idle member stores that its last write is committed, and then writes nothing', async () => {
  cluster = new DirectoryCluster(3);
  let writes = 0;
  cluster.common = { onWrite: () => writes++ };
  await cluster.startAll('abc');
  await cluster.write('last');
  await cluster.pass(3_000);
  const before = writes;
  await cluster.pass(20_000);
  expect(writes).toBe(before);
  await cluster.stopAll('abc');
  await cluster.startIn('c');
  await cluster.pass(100);
  expect(cluster.get('c').applied).toEqual(['last']);
});

it('a leader that is elected again names only its new leadership, from its first message on', async () => {
  cluster = new DirectoryCluster(3);
  const named = new Set<string>();
  cluster.common = {
    trace: (_event, effects) => {
      for (const effect of effects) {
        if (effect.type !== 'send' || effect.message.type !== 'heartbeat') continue;
        const { term, expects } = effect.message;
        if (expects?.history) named.add(`${term} ${expects.history.leadershipId}`);
      }
    },
  };
  await cluster.startAll('abc');
  for (const id of 'abcab') {
    const { node } = await cluster.leader();
    await cluster.pass(1_000);
    if (node.status.id !== id) await cluster.wait(node.transferLeadership(id));
  }
  await cluster.pass(1_000);
  const { leaderships = [] } = cluster.get('a').node.membership.directories ?? {};
  expect(leaderships.length).toBeGreaterThan(3);
  expect(leaderships.map(({ term, id }) => `${term} ${id}`)).toEqual(
    expect.arrayContaining([...named]),
  );
});

// The copies elect a leader in the very term in which the third member has followed another.
describe('A member that returns to the second history of two old copies', () => {
  it('never serves from its own, and all members report the fork', async () => {
    await restore(await copiesBeforeWrite());
    await cluster.write('other');
    await expectForkOfC();
  });

  it('takes no entries from a leader whose log is longer and has the same terms', async () => {
    await restore(await copiesBeforeWrite());
    for (let n = 0; n < 20; n++) await cluster.write('other');
    await cluster.pass(3_000);
    await expectForkOfC();
  });

  it('takes no snapshot, also after further elections', async () => {
    await restore(await copiesBeforeWrite());
    for (let n = 0; n < 20; n++) await cluster.write('other');
    await cluster.pass(3_000);
    await cluster.stopAll('ab');
    await cluster.startAll('ab');
    await cluster.write('other');
    await cluster.pass(3_000);
    for (const { node } of cluster.running) await cluster.wait(node.snapshot());
    await cluster.pass(100);
    expect(cluster.get('a').node.status.firstIndex).toBeGreaterThan(20);
    await expectForkOfC();
  });

  it('is rebuilt once it starts with an empty directory', async () => {
    await restore(await copiesBeforeWrite());
    await cluster.write('other');
    await expectForkOfC();
    await cluster.stopAll('c');
    await cluster.startIn('c', cluster.emptyDirectory());
    await cluster.whole('old', 'other', 'later');
    await cluster.pass(3_000);
    expect(cluster.running.map(({ node }) => node.status.forks)).toEqual(Array(3).fill(undefined));
  });
});
