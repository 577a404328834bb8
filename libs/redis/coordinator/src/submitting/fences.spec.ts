import { afterEach, expect, it } from '@jest/globals';
import { encodeCommand } from '@kiwi/resp-protocol';
import { fenceArguments, fenceGap } from '@kiwi/state-machine';
import type { Fence, KiwiStateMachine } from '@kiwi/state-machine';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import type { MemoryNode } from '../testing/memory-cluster.ts';

let cluster: MemoryCluster;
afterEach(() => cluster.stop());

const log = (node: MemoryNode, fence: Fence) =>
  cluster.client(node).submitted(node.coordinator.stateMachine.fence, ...fenceArguments(fence));

/** A follower that has written before, and that the others no longer hear. */
async function lostMember(requestTimeoutMs = 10_000) {
  cluster = await MemoryCluster.start(3, { requestTimeoutMs });
  const leader = await cluster.leader();
  const lost = await cluster.follower();
  await cluster.client(lost).run('SET', 'k', 'first');
  cluster.isolate(lost);
  return { leader, lost };
}

/** The reply of every node, after the lost one has written again. */
async function everywhere(lost: MemoryNode, ...args: string[]): Promise<string[]> {
  await cluster.client(lost).run('SET', 'other', '1');
  return [
    ...new Set(await Promise.all(cluster.nodes.map((one) => cluster.client(one).run(...args)))),
  ];
}

it.each([3, 1_500_000])(
  'a write of %d bytes never follows the fence of its proxy',
  async (bytes) => {
    const { leader, lost } = await lostMember();
    const proxy = cluster.client(lost);
    const fence = lost.coordinator.fences.fenceOf(proxy);
    proxy.submit('SET', 'k', 'o'.repeat(bytes));
    await cluster.sleep(20);
    await log(leader, fence);
    await cluster.client(leader).run('SET', 'k', 'new');
    cluster.heal();
    expect(await proxy.answers()).toMatch(/^-CLUSTERDOWN/);
    expect(await everywhere(lost, 'GET', 'k')).toEqual(['$3\r\nnew\r\n']);
    expect(leader.coordinator.stateMachine.uploads.list()).toEqual([]);
  },
);

it('the other clients of a fenced node notice nothing', async () => {
  const { leader, lost } = await lostMember();
  const client = cluster.client(lost);
  for (let i = 0; i < 8; i++) {
    client.submit('INCR', 'n');
    await cluster.sleep(2);
  }
  for (const proxy of [1, 2])
    await log(leader, { node: lost.coordinator.node, incarnation: 1, proxy });
  cluster.heal();
  expect(await client.answers()).toBe([1, 2, 3, 4, 5, 6, 7, 8].map((n) => `:${n}\r\n`).join(''));
  expect(await everywhere(lost, 'GET', 'n')).toEqual(['$1\r\n8\r\n']);
});

it('a write that is sent anew keeps its logged form', async () => {
  const { leader, lost } = await lostMember();
  const { coordinator } = lost;
  const client = cluster.client(lost);
  const { setListener } = coordinator.stateMachine.userCommands;
  const frame = encodeCommand(['ACL', 'SETLISTENER', 'ann']);
  coordinator.write(client, setListener, ['ACL', 'SETUSER', 'ann'], 0, frame, 0, frame.length);
  await cluster.sleep(20);
  await log(leader, { node: coordinator.node, incarnation: 1, proxy: 1 });
  cluster.heal();
  expect(await client.answers()).toBe('+OK\r\n');
  await everywhere(lost, 'GET', 'k');
  expect(leader.coordinator.stateMachine.users.list()).toEqual(
    coordinator.stateMachine.users.list(),
  );
});

it('a write that has timed out comes before later ones on its node, and not after a fence', async () => {
  const { leader, lost } = await lostMember(500);
  const client = cluster.client(lost);
  expect(await client.run('RPUSH', 'list', 'a')).toMatch(/^-INDETERMINATE/);
  cluster.heal();
  await cluster.leader();
  expect(await client.run('RPUSH', 'list', 'b')).toBe(':2\r\n');
  cluster.isolate(lost);
  expect(await client.run('RPUSH', 'list', 'c')).toMatch(/^-INDETERMINATE/);
  await log(leader, { node: lost.coordinator.node, incarnation: 1, proxy: 0 });
  cluster.heal();
  await cluster.leader();
  expect(await everywhere(lost, 'LLEN', 'list')).toEqual([':2\r\n']);
});

it('a node that finds a fence in a snapshot tells applied batches from skipped ones', async () => {
  const { lost } = await lostMember();
  const { coordinator } = lost;
  const [applied, proxy, skipped] = [0, 1, 2].map(() => cluster.client(lost));
  if (applied === undefined || proxy === undefined || skipped === undefined) throw new Error();
  coordinator.fences.fenceOf(proxy);
  for (const client of [applied, proxy, skipped]) {
    client.submit('INCR', 'n');
    await cluster.sleep(5);
  }
  const sequence =
    coordinator.stateMachine.origins.lastSequence(coordinator.node, 1) + 1 + 2 * fenceGap;
  for (const one of cluster.nodes) {
    const { origins } = one.coordinator.applier as KiwiStateMachine;
    const others = origins.list().filter(({ node }) => node !== coordinator.node);
    origins.replaceWith([...others, { node: coordinator.node, incarnation: 1, sequence }]);
  }
  coordinator.stateReplaced();
  cluster.heal();
  expect(await applied.answers()).toMatch(/^-INDETERMINATE The command took effect/);
  expect(await proxy.answers()).toMatch(/^-CLUSTERDOWN/);
  expect(await skipped.answers()).toBe(':1\r\n');
});

it('a fence ends the wait of its proxy, and other clients of that node go on waiting', async () => {
  cluster = await MemoryCluster.start(3);
  const leader = await cluster.leader();
  const node = await cluster.follower();
  const proxy = cluster.client(node);
  const other = cluster.client(node);
  const fence = node.coordinator.fences.fenceOf(proxy);
  const moved = proxy.block('BLMOVE', 'from', 'to', 'LEFT', 'LEFT', '0');
  const popped = other.block('BLPOP', 'from', '0');
  await cluster.until(() => leader.coordinator.stateMachine.waiters.size === 2);
  await log(leader, fence);
  await cluster.client(leader).run('RPUSH', 'from', 'a', 'b');
  expect([await moved, await popped]).toEqual([
    expect.stringMatching(/^-CLUSTERDOWN/),
    '*2\r\n$4\r\nfrom\r\n$1\r\na\r\n',
  ]);
  expect(await everywhere(node, 'EXISTS', 'to')).toEqual([':0\r\n']);
});
