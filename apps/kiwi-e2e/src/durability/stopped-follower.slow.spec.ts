import { afterEach, describe, expect, it } from '@jest/globals';
import { RespClient, plainReply } from '@kiwi/resp-protocol/testing';
import { KiwiCluster, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { WriteLedger, writeLoad } from '../harness/write-load.ts';

/**
 * The leader sends the stopped follower only a few more entries, and soon compacts its log beyond
 * them. The follower's commands time out later.
 */
const flags = [
  '--cluster-heartbeat-interval-ms=40',
  '--cluster-election-timeout-min-ms=200',
  '--cluster-election-timeout-max-ms=400',
  '--raft-entry-bytes-max=16000',
  '--raft-inflight-bytes-max=16000',
  '--checkpoint-log-bytes=20000',
  '--checkpoint-trailing-bytes=2000',
  '--server-request-timeout-ms=60000',
];

const connections = 8;

async function firstIndexOf({ port }: KiwiProcess): Promise<number> {
  const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  return Number(/^kiwi_log_first_index\S* (\d+)/m.exec(metrics)?.[1]);
}

describe('a stopped follower with increments in flight', () => {
  let cluster: KiwiCluster;
  afterEach(() => cluster.destroy());

  it('counts each of them once after a checkpoint has replaced its state', async () => {
    cluster = await KiwiCluster.start(3, flags);
    const [follower, other] = await cluster.followers();
    if (follower === undefined || other === undefined) throw new Error('there are no followers');
    const ledger = new WriteLedger();
    let stopped = false;
    const loads = Array.from({ length: connections }, (_, i) =>
      writeLoad(follower.port, `stopped-${i}`, 10, ledger, () => stopped),
    );
    await waitUntil('the load', () => ledger.acknowledged.size > 500);
    follower.signal('SIGSTOP');
    // The others commit the commands that the follower had in flight, and later compact them
    // together with everything after them.
    const elsewhere = new WriteLedger();
    await writeLoad(other.port, 'first', 10, elsewhere, () => elsewhere.acknowledged.size > 500);
    const { commit_index: neverSent } = await other.status();
    let isCompacted = false;
    const more = writeLoad(other.port, 'more', 10, elsewhere, () => isCompacted);
    isCompacted = await waitUntil('both others have compacted their logs', async () => {
      const others = cluster.nodes.filter((node) => node !== follower);
      return Math.min(...(await Promise.all(others.map(firstIndexOf)))) > neverSent;
    });
    await more;
    follower.signal('SIGCONT');
    await waitUntil('the checkpoint', () => follower.output.includes('checkpoint_installed'));
    const { size } = ledger.acknowledged;
    await waitUntil('the load goes on', () => ledger.acknowledged.size > size + 500);
    stopped = true;
    await Promise.all(loads);

    const client = await RespClient.connect({ port: other.port });
    const unknown = ledger.errors.filter((line) => line.startsWith('INDETERMINATE ')).length;
    expect(unknown).toBe(ledger.errors.length);
    let counted = 0;
    for (const [name, { acknowledged, sent }] of ledger.increments) {
      const value = Number(plainReply(await client.command('GET', name)));
      expect(value).toBeGreaterThanOrEqual(acknowledged);
      expect(value).toBeLessThanOrEqual(sent);
      counted += value - acknowledged;
    }
    await client.close();
    // Commands whose replies were lost when the checkpoint replaced the state.
    expect(counted).toBeLessThanOrEqual(unknown);
    for (const node of cluster.nodes) expect(node.running).toBe(true);
    expect(elsewhere.errors).toEqual([]);
  });
});
