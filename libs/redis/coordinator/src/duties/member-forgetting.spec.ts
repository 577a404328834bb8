import { afterEach, describe, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import { chunkOf, fenceArguments, removedFrame } from '@kiwi/state-machine';
import { batchEntry } from '@kiwi/state-machine/testing';
import { peerMessage } from '../messages/catalog.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

async function start() {
  cluster = await MemoryCluster.start(3);
  const leader = await cluster.leader();
  const gone = await cluster.follower();
  const remove = async () => {
    await cluster.crash(gone);
    await leader.raft.changeMembership({ remove: [gone.id] });
    await cluster.sleep(4_000);
  };
  return { leader, gone, remove, run: { node: Number(gone.id), incarnation: 1 } };
}

/** The kinds of state that name a node. */
function stateOf({ id }: MemoryNode, { coordinator }: MemoryNode): string[] {
  const { origins, watches, waiters, uploads, taken } = coordinator.stateMachine.save();
  return Object.entries({ origins, watches, waiters, uploads, taken: taken?.pops ?? [] })
    .filter(([, items]) => items.some(({ node }) => node === Number(id)))
    .map(([kind]) => kind);
}

describe('a removed member', () => {
  it('leaves no state behind, and the other members keep theirs', async () => {
    const { leader, gone, remove } = await start();
    const client = cluster.client(gone);
    const other = cluster.client(leader);
    await other.watch(1, 'a');
    await client.watch(1, 'a', 'b');
    await client.watch(2, 'list');
    await gone.coordinator.commit(chunkOf(1, encodeCommand(['SET', 'a', '1']), 0, 5));
    void cluster.client(gone).block('BLPOP', 'empty', '0');
    await client.run('RPUSH', 'list', 'job');
    await client.block('BLPOP', 'list', '0');
    expect(stateOf(gone, gone)).toEqual(['origins', 'watches', 'waiters', 'uploads', 'taken']);
    await remove();
    expect(cluster.nodes.map((node) => stateOf(gone, node))).toEqual([[], []]);
    expect(await other.exec(1, ['INCR', 'a'])).toBe('*1\r\n:1\r\n');
  });

  it('runs no write twice, even under a new leader and after a late fence', async () => {
    const { leader, gone, remove, run } = await start();
    await cluster.client(gone).run('INCR', 'n');
    await remove();
    const next = await cluster.follower();
    await leader.raft.transferLeadership(next.id);
    await cluster.until(() => next.coordinator.isLeader);
    const client = cluster.client(next);
    const resend = async (sequence: number) => {
      const entry = batchEntry([{ db: 0, args: ['INCR', 'n'] }], { ...run, sequence }, 0, 0);
      cluster.peers.channel(gone.id).send(next.id, peerMessage.batch.kind, entry);
      await cluster.sleep(100);
      return client.run('GET', 'n');
    };
    expect(await resend(1)).toBe('$1\r\n1\r\n');
    const { fence, origins } = next.coordinator.stateMachine;
    await client.submitted(fence, ...fenceArguments({ ...run, proxy: 0 }));
    expect(await resend(origins.lastSequence(run.node, 1) + 1)).toBe('$1\r\n1\r\n');
    await cluster.sleep(3_000);
    expect(stateOf(gone, next)).toEqual([]);
  });
});

describe('a member', () => {
  it('keeps its state while it is down', async () => {
    const { leader, gone } = await start();
    await cluster.client(gone).watch(1, 'a');
    await cluster.crash(gone);
    await cluster.sleep(10_000);
    expect(stateOf(gone, leader)).toEqual(['origins', 'watches']);
  });

  it('keeps its state while its removal is not committed', async () => {
    const { leader, gone } = await start();
    await cluster.client(gone).watch(1, 'a');
    await leader.raft.changeMembership({ demote: [gone.id] });
    const third = cluster.nodes.find((one) => one !== leader && one !== gone) as MemoryNode;
    const write = third.disk.write.bind(third.disk);
    third.disk.write = (content) => cluster.sleep(5_000).then(() => write(content));
    const { lastIndex } = leader.raft.status;
    leader.raft.changeMembership({ remove: [gone.id] }).catch(() => undefined);
    await cluster.sleep(4_000);
    expect(leader.raft.status).toMatchObject({ role: 'leader', lastIndex: lastIndex + 1 });
  });

  it('is not affected when another run with its id is forgotten', async () => {
    const { leader, gone, run } = await start();
    await cluster.client(gone).watch(1, 'a');
    await leader.coordinator.commit(removedFrame.of({ ...run, incarnation: 0 }));
    expect(await cluster.client(gone).exec(1, ['INCR', 'a'])).toBe('*1\r\n:1\r\n');
  });
});
