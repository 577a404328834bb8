import { afterEach, describe, expect, it } from '@jest/globals';
import type { KiwiStateMachine } from '@kiwi/state-machine';
import { snapshotOf } from '@kiwi/keyspace/testing';
import { peerMessage } from '../messages/catalog.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

const popped = (element: string) => `*2\r\n$1\r\nk\r\n$${element.length}\r\n${element}\r\n`;
const nothing = '*-1\r\n';

/** Waits until all nodes have `count` waiting commands. */
const waiting = (count: number) =>
  cluster.until(() =>
    cluster.nodes.every(({ coordinator }) => coordinator.stateMachine.waiters.size === count),
  );

async function expectSameState(): Promise<void> {
  const applied = () =>
    cluster.nodes.map(({ coordinator }) => coordinator.stateMachine.appliedIndex);
  await cluster.until(() => new Set(applied()).size === 1);
  const states = cluster.nodes.map(({ keyspace, coordinator }) => ({
    keys: snapshotOf(keyspace),
    waiters: coordinator.stateMachine.waiters.list(),
  }));
  for (const state of states) expect(state).toEqual(states[0]);
}

/** Runs a blocking command on each of these nodes, in this order in the log. */
async function popOnEach(nodes: readonly MemoryNode[]): Promise<Promise<string>[]> {
  const replies: Promise<string>[] = [];
  for (const node of nodes) {
    replies.push(cluster.client(node).block('BLPOP', 'k', '0'));
    await waiting(replies.length);
  }
  return replies;
}

describe('waiting commands', () => {
  it('are served in the order of the log, whichever node their client is connected to', async () => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const replies = await popOnEach([...cluster.nodes, ...cluster.nodes]);
    await expectSameState();
    await cluster.client(leader).run('RPUSH', 'k', '0', '1', '2');
    await cluster.client(await cluster.follower()).run('RPUSH', 'k', '3', '4', '5', '6');
    expect(await Promise.all(replies)).toEqual(['0', '1', '2', '3', '4', '5'].map(popped));
    await expectSameState();
  });

  it('end when a checkpoint replaces the entries in which they began, after their clients got an error', async () => {
    cluster = await MemoryCluster.start(3);
    const follower = await cluster.follower();
    const { node, incarnation } = follower.coordinator;
    const command = { db: 0, keys: ['k'], args: ['BLPOP', 'k', '0'] };
    for (const { coordinator } of cluster.nodes) {
      (coordinator.applier as KiwiStateMachine).waiters.add({
        node,
        incarnation,
        id: 77,
        ...command,
      });
    }
    const reply = cluster.client(follower).block('BLPOP', 'k', '0');
    await waiting(2);
    follower.coordinator.stateReplaced();
    await waiting(1);
    await cluster.client(await cluster.leader()).run('RPUSH', 'k', 'a');
    expect(await reply).toBe(popped('a'));
    await expectSameState();
  });

  it('put back what they take between such a checkpoint and their end', async () => {
    cluster = await MemoryCluster.start(3);
    const follower = await cluster.follower();
    const { node, incarnation, stateMachine } = follower.coordinator;
    await cluster.until(() => stateMachine.features.has('reservations'));
    const command = { name: 'pop', db: 0, keys: ['k'], args: ['BLPOP', 'k', '0'] };
    for (const { coordinator } of cluster.nodes) {
      (coordinator.applier as KiwiStateMachine).waiters.add({
        node,
        incarnation,
        id: 77,
        ...command,
      });
    }
    const push = cluster.client(follower).run('RPUSH', 'k', 'a');
    follower.coordinator.stateReplaced();
    await push;
    expect(await cluster.client(follower).block('BLPOP', 'k', '1')).toBe(popped('a'));
    await expectSameState();
  });

  it('time out through the log', async () => {
    cluster = await MemoryCluster.start(3);
    const client = cluster.client(await cluster.follower());
    expect(await client.block('BLPOP', 'k', '0.01')).toBe(nothing);
    await waiting(0);
    await client.run('RPUSH', 'k', 'a');
    await expectSameState();
  });

  it('continue to wait when the leader dies, and each element goes to one of them', async () => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const followers = cluster.nodes.filter((node) => node !== leader);
    const replies = await popOnEach([...followers, ...followers]);
    await cluster.crash(leader);
    const pusher = cluster.client(followers[0] as MemoryNode);
    for (const element of ['0', '1', '2', '3']) await pusher.run('RPUSH', 'k', element);
    expect(await Promise.all(replies)).toEqual(['0', '1', '2', '3'].map(popped));
    expect(await pusher.run('LLEN', 'k')).toBe(':0\r\n');
    await expectSameState();
  });

  it('of a lost node end, so that they take nothing from others', async () => {
    cluster = await MemoryCluster.start(3, { lostNodeMs: 200 });
    const leader = await cluster.leader();
    const [lost, other] = cluster.nodes.filter((node) => node !== leader) as [
      MemoryNode,
      MemoryNode,
    ];
    const [, reply] = await popOnEach([lost, other]);
    await cluster.crash(lost);
    await waiting(1);
    await cluster.client(leader).run('RPUSH', 'k', 'a');
    expect(await reply).toBe(popped('a'));
    await expectSameState();
  });

  it('of a dead leader are ended by its successor', async () => {
    cluster = await MemoryCluster.start(3, { lostNodeMs: 200 });
    const leader = await cluster.leader();
    const followers = cluster.nodes.filter((node) => node !== leader);
    const [, reply] = await popOnEach([leader, followers[0] as MemoryNode]);
    await cluster.crash(leader);
    await waiting(1);
    await cluster.client(followers[1] as MemoryNode).run('RPUSH', 'k', 'a');
    expect(await reply).toBe(popped('a'));
  });

  it('are submitted again when their node was considered dead but is alive', async () => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const other = cluster.nodes.find((node) => node !== leader) as MemoryNode;
    const [reply] = await popOnEach([other]);
    const { node, incarnation } = other.coordinator;
    for (const one of cluster.nodes)
      (one.coordinator.applier as KiwiStateMachine).waits.giveUp({ node, incarnation });
    await waiting(1);
    await cluster.client(leader).run('RPUSH', 'k', 'a');
    expect(await reply).toBe(popped('a'));
    await expectSameState();
  });

  it.each(['$', '+'])('keep the position %s in a stream when submitted again', async (id) => {
    cluster = await MemoryCluster.start(3, { lostNodeMs: 50 });
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    const reply = cluster.client(follower).block('XREAD', 'BLOCK', '1000', 'STREAMS', 's', id);
    await waiting(1);
    cluster.isolate(follower);
    await cluster.until(() => leader.coordinator.stateMachine.waiters.size === 0);
    for (const entry of ['1-0', '2-0']) {
      await cluster.client(leader).run('XADD', 's', entry, 'f', 'v');
    }
    cluster.heal();
    expect((await reply).match(/\d-0/g)).toEqual(['1-0', '2-0']);
    await expectSameState();
  });

  it('put back what they receive after their client is gone', async () => {
    cluster = await MemoryCluster.start(3);
    const leader = await cluster.leader();
    const follower = await cluster.follower();
    const client = cluster.client(follower);
    void client.block('BRPOP', 'k', '0');
    await waiting(1);
    // The message to the leader is lost.
    cluster.peers.drop = (_from, _to, kind) => kind === peerMessage.batch.kind;
    client.closed = true;
    follower.coordinator.unblock(client, () => undefined);
    const pusher = cluster.client(leader);
    await pusher.run('RPUSH', 'k', 'a', 'b');
    expect(await pusher.run('LLEN', 'k')).toBe(':1\r\n');
    cluster.peers.drop = () => false;
    while ((await pusher.run('LLEN', 'k')) !== ':2\r\n') await cluster.until(() => true);
    expect(await pusher.run('LINDEX', 'k', '-1')).toBe('$1\r\nb\r\n');
    await expectSameState();
  });

  it('survive lost messages: nothing is lost or delivered twice', async () => {
    cluster = await MemoryCluster.start(3);
    await cluster.leader();
    let sent = 0;
    cluster.peers.drop = () => ++sent % 15 === 0;
    const taken: string[] = [];
    const total = 12;
    const worker = async (node: MemoryNode) => {
      const client = cluster.client(node);
      for (;;) {
        const element = (await client.block('BLPOP', 'k', '0')).split('\r\n')[4] ?? '';
        if (element === 'end') return;
        taken.push(element);
      }
    };
    const workers = [...cluster.nodes, ...cluster.nodes].map(worker);
    const pusher = cluster.client(await cluster.follower());
    for (let i = 0; i < total; i++) await pusher.run('RPUSH', 'k', String(i));
    for (let i = 0; i < workers.length; i++) await pusher.run('RPUSH', 'k', 'end');
    await Promise.all(workers);
    expect(taken.map(Number).sort((a, b) => a - b)).toEqual(
      Array.from({ length: total }, (_, i) => i),
    );
    await expectSameState();
  });
});
