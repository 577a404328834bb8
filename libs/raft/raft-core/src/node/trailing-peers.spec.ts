import { afterEach, describe, expect, it } from '@jest/globals';
import { bytes } from '../core/testing/test-core.ts';
import { TestCluster } from './testing/test-cluster.ts';
import type { TestMember } from './testing/test-cluster.ts';

const texts = ['1', '2', '3', '4', '5', '6'];
let cluster: TestCluster | null = null;

/** Returns the leader, the eager follower and the trailing one. */
async function start(options: { readonly trailingPeers: boolean }) {
  cluster = await new TestCluster(3, options).start();
  const leader = await cluster.leader();
  // Time for the leader to determine the quickest peer.
  await cluster.clock.advance(200);
  const others = cluster.running.filter((member) => member !== leader);
  return { leader, others };
}

/**
 * Writes several entries without any time passing. Returns for each of the others whether its log
 * has all of them.
 */
async function hurry(
  leader: TestMember,
  others: readonly TestMember[],
): Promise<readonly boolean[]> {
  leader.applied.length = 0;
  for (const { applied } of others) applied.length = 0;
  for (const text of texts) {
    const outcome = leader.node.propose(bytes(text));
    await cluster?.clock.advance(0);
    expect(await outcome).toMatchObject({ type: 'committed' });
  }
  await cluster?.clock.advance(0);
  return others.map(({ node }) => node.status.lastIndex === leader.node.status.lastIndex);
}

afterEach(async () => {
  await cluster?.stop();
  cluster = null;
});

describe('with trailingPeers', () => {
  it('a majority commits at once, and the third node has everything a tick later', async () => {
    const { leader, others } = await start({ trailingPeers: true });
    expect([...(await hurry(leader, others))].sort()).toEqual([false, true]);
    await cluster?.clock.advance(10);
    for (const { applied } of others) expect(applied).toEqual(texts);
  });

  it('the third node has everything as soon as the others if it waits for entries', async () => {
    const { leader, others } = await start({ trailingPeers: true });
    for (const { node } of others) leader.node.peerAwaits(node.status.id);
    expect(await hurry(leader, others)).toEqual([true, true]);
    for (const { applied } of others) expect(applied).toEqual(texts);
  });

  it.each([
    ['the second', true],
    ['the third', false],
  ])('a read on %s node does not wait for the tick', async (_, hasEntries) => {
    const { leader, others } = await start({ trailingPeers: true });
    const upToDate = await hurry(leader, others);
    const follower = others[upToDate.indexOf(hasEntries)];
    const read = follower?.node.read(() => [...follower.applied]);
    await cluster?.clock.advance(0);
    expect(await read).toEqual(texts);
  });
});

describe('without trailingPeers', () => {
  it('all nodes have everything at once', async () => {
    const { leader, others } = await start({ trailingPeers: false });
    expect(await hurry(leader, others)).toEqual([true, true]);
    for (const { applied } of others) expect(applied).toEqual(texts);
  });
});
