import { afterEach, describe, expect, it, jest } from '@jest/globals';
import { MemoryLogStorage } from '../memory/memory-log-storage.ts';
import { MemorySnapshotStore } from '../memory/memory-snapshot-store.ts';
import { TextMap } from '../testing/text-map.ts';
import { foundCluster } from './founding.ts';
import { clusterPerSpec } from './testing/cluster-per-spec.ts';
import { TestCluster } from './testing/test-cluster.ts';

const { createCluster, startCluster } = clusterPerSpec(afterEach);
afterEach(() => void jest.restoreAllMocks());

function warnings(): string[] {
  const texts: string[] = [];
  jest.spyOn(process, 'emitWarning').mockImplementation((text) => void texts.push(String(text)));
  return texts;
}

async function limitedCluster(size: number): Promise<TestCluster> {
  const c = createCluster(size);
  for (const { id } of c.members) {
    await c.startNode(id, {
      transport: Object.assign(c.network.transport(id), { messageBytesMax: 100 }),
    });
  }
  return c;
}

describe('An entry', () => {
  it.each(['hello', null, new Uint16Array(1), new Uint8Array(101)])(
    'is rejected if peers would not get it (%#)',
    async (data) => {
      const c = await limitedCluster(3);
      const { node, applied } = await c.leader();
      expect(await node.propose(data as never)).toMatchObject({
        type: 'rejected',
        isPermanent: true,
      });
      expect(() => node.offer([Uint8Array.of(1), data as never])).toThrow(
        /Uint8Array|messageBytesMax/,
      );
      expect((await c.wait(node.propose(new Uint8Array(100)))).type).toBe('committed');
      expect(applied).toHaveLength(1);
    },
  );

  it('may be too large for the transport of a single node, with a warning', async () => {
    const told = warnings();
    const c = await limitedCluster(1);
    expect((await c.wait((await c.leader()).node.propose(new Uint8Array(101)))).type).toBe(
      'committed',
    );
    expect(told).toEqual([expect.stringContaining('no member can join')]);
  });

  it('keeps its bytes when the proposer reuses its buffer', async () => {
    const c = await startCluster();
    const { node, applied } = await c.leader();
    const buffer = Buffer.from('a');
    await c.wait(Promise.all([node.propose(buffer), node.propose(buffer.fill('b'))]));
    expect(applied).toEqual(['a', 'b']);
  });
});

describe('A node', () => {
  it('waits for a leader, names it, and says what is worth a retry', async () => {
    const c = await startCluster();
    const leader = await c.wait(c.get('a').node.waitForLeader());
    const { node } = c.get(leader);
    const d = { id: 'd', address: 'd' };
    const adding = node.addLearner(d);
    await expect(node.remove('d')).rejects.toMatchObject({
      code: 'RAFT_REJECTED',
      isRetryable: true,
    });
    await c.wait(adding);
    await expect(node.addLearner(d)).rejects.toMatchObject({
      code: 'RAFT_REJECTED',
      isRetryable: false,
    });
    await expect((await c.follower()).node.remove('d')).rejects.toMatchObject({ leader });
  });

  it('ends the wait for a leader at an abort or a stop', async () => {
    const c = createCluster();
    const { node } = await c.startNode('a');
    await expect(node.waitForLeader({ signal: AbortSignal.abort('no') })).rejects.toBe('no');
    const waiting = node.waitForLeader();
    await node.stop();
    await expect(c.wait(waiting)).rejects.toMatchObject({ code: 'RAFT_STOPPED' });
  });

  it.each([null, { addLearners: [{ id: 4 }] }, { remove: 'bc' }])(
    'rejects the change %j',
    async (change) => {
      const { node } = await (await startCluster()).leader();
      await expect(node.changeMembership(change as never)).rejects.toThrow('must be an');
      expect(node.status.failed).toBeNull();
    },
  );

  it.each([
    [{ members: [{ id: 'a', address: 'a' }] }, 'members[0].role'],
    [{ stateMachine: {} }, 'the method apply'],
    [{ snapshots: {} }, 'snapshots.store'],
    [{ lastApplied: '0' }, 'whole number'],
    [{ lastApplied: 3 }, 'the log was lost'],
    [{ lastApplied: 0, snapshots: { store: { open: () => null } } }, 'openKeeping'],
  ])('refuses the options %j', async (options, text) => {
    await expect(createCluster().startNode('a', options as never)).rejects.toThrow(text);
  });

  it('lets listensTo be passed as a function', async () => {
    const { listensTo } = (await (await startCluster()).leader()).node;
    expect(['b', 'z'].map(listensTo)).toEqual([true, false]);
  });

  it.each([
    [() => Promise.reject(new Error('no such account')), 'no such account'],
    [() => [Promise.resolve()], 'array of promises'],
  ])('prints a fault of apply that nobody would see (%#)', async (apply, text) => {
    const told = warnings();
    const c = await startCluster(1, { stateMachine: { apply } });
    await c.wait((await c.leader()).node.propose(Uint8Array.of(1)));
    expect(told).toEqual([expect.stringContaining(text)]);
  });

  it('says when it needs the option snapshots', async () => {
    const told = warnings();
    const c = await new TestCluster(1, {}, { trailingBytes: 0 }).start();
    const { node } = await c.leader();
    await c.wait(node.propose(Uint8Array.of(1)));
    await c.wait(node.snapshot());
    const snapshots = undefined as never;
    await c.startNode('d', { members: [], snapshots });
    await c.wait(node.addLearner({ id: 'd', address: 'd' }));
    await c.clock.until(() => told.length > 0);
    expect(told[0]).toContain('needs the option snapshots');
    await c.stop();
    await expect(c.startNode('a', { snapshots })).rejects.toThrow('needs the option snapshots');
  });

  it.each([[['text']], [undefined], [Promise.resolve([])]])(
    'keeps its log if a snapshot is %p',
    async (pieces) => {
      warnings();
      const store = new MemorySnapshotStore(
        Object.assign(new TextMap(), { snapshot: () => pieces as never }),
      );
      const c = await startCluster(1, { snapshots: { store, trailingBytes: 0 } });
      const { node } = await c.leader();
      await c.wait(node.propose(Uint8Array.of(1)));
      await expect(node.snapshot()).rejects.toThrow('Uint8Array');
      expect(node.status.firstIndex).toBe(1);
    },
  );
});

it('A founded cluster is not founded again, and refuses an emptied member', async () => {
  const c = createCluster(3, { members: undefined });
  for (const { id } of c.members) {
    const storage = new MemoryLogStorage();
    await foundCluster(storage, c.members);
    await expect(foundCluster(storage, c.members)).rejects.toThrow('only once');
    await c.startNode(id, { storage });
  }
  expect((await c.wait((await c.leader()).node.propose(Uint8Array.of(1)))).type).toBe('committed');
  await c.stopNode('a');
  await expect(c.startNode('a', { storage: new MemoryLogStorage() })).rejects.toThrow(
    'names no members',
  );
});
