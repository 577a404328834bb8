import { messageOf } from '@kiwi/kernel';
import type { SeededRandom } from '@kiwi/kernel/testing';
import type { KiwiCluster } from '@kiwi/test-cluster';
import { faults } from './faults/faults.ts';
import { Nemesis } from './faults/nemesis.ts';
import { QueueLoad } from './queue/queue-load.ts';
import { verifyCluster } from './verify-cluster.ts';
import type { Expectations, GroupPool } from './workload/group-pool.ts';
import { Writer } from './workload/writer.ts';

const writerCount = 5;
/** Time for all faults of a round, and for the writers to finish afterwards. */
const faultsTimeoutMs = 150_000;
const writersTimeoutMs = 40_000;

export interface RoundResult {
  /** The faults of the round, in words. */
  readonly story: string;
  readonly acknowledged: number;
  readonly unknown: number;
  /** Number of items that waiting clients took from the queue. */
  readonly popped: number;
  readonly keys: number;
  readonly lost: readonly string[];
  readonly divergent: readonly string[];
}

/**
 * Clients write while faults hit the nodes. Then all nodes come back, and everything is read
 * through every node.
 *
 * @param strike replaces the random faults; all nodes must serve at its end
 */
export async function crashRound(
  cluster: KiwiCluster,
  expectations: Expectations,
  dice: SeededRandom,
  strike: (nemesis: Nemesis) => Promise<void> = strikeAndHeal,
): Promise<RoundResult> {
  const { pool, queues } = expectations;
  const wrongReplies: string[] = [];
  const before = countWrites(pool);
  const popped = countPopped(queues);
  const ports = cluster.nodes.flatMap((node) => node.ports);
  const context = {
    ports,
    pool,
    fault: (text: string) => void wrongReplies.push(text),
    ...(ports.length > cluster.nodes.length && { watchLost: () => undefined }),
  };
  const writers = Array.from({ length: writerCount }, () => new Writer(context, dice.fork()));
  const loads = queues.map((queue) => new QueueLoad(ports, queue, dice.fork()));
  const nemesis = new Nemesis(cluster, dice);
  try {
    await within(faultsTimeoutMs, 'the nodes are back', strike(nemesis));
    const resting = Promise.all([...loads, ...writers].map((client) => client.stop()));
    await within(writersTimeoutMs, 'every client has its answers', resting);
  } catch (error) {
    // Stop all writers before the data is checked.
    const aborted = [...loads, ...writers].map((client) => client.abort());
    await Promise.all([cluster.kill(), ...aborted]);
    throw new Error(`${nemesis.deeds.join(', ')}: ${messageOf(error)}`, { cause: error });
  }
  const { lost, divergent, keys } = await verifyCluster(cluster, expectations);
  const after = countWrites(pool);
  return {
    story: nemesis.deeds.join(', '),
    acknowledged: after.acknowledged - before.acknowledged,
    unknown: after.unknown - before.unknown,
    popped: countPopped(queues) - popped,
    keys,
    lost: [...wrongReplies, ...lost],
    divergent,
  };
}

async function strikeAndHeal(nemesis: Nemesis): Promise<void> {
  const size = nemesis.cluster.nodes.length;
  const fitting = faults.filter((fault) => fault.nodes <= size);
  const times = nemesis.dice.chance(0.3) ? 2 : 1;
  for (let i = 0; i < times; i++) {
    await nemesis.while(50, 400);
    const fault = nemesis.dice.weighted(fitting);
    nemesis.deeds.push(`[${fault.name}]`);
    await fault.strike(nemesis);
  }
  await nemesis.while(0, 300);
  await nemesis.heal();
  await nemesis.while(50, 200);
}

function countWrites(pool: GroupPool): { acknowledged: number; unknown: number } {
  const sum = { acknowledged: 0, unknown: 0 };
  for (const { group } of pool.all) {
    sum.acknowledged += group.acknowledged;
    sum.unknown += group.unknown;
  }
  return sum;
}

function countPopped(queues: Expectations['queues']): number {
  return queues.reduce((sum, { delivered }) => sum + delivered, 0);
}

async function within<T>(timeoutMs: number, what: string, promise: Promise<T>): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error(`not within ${timeoutMs} ms: ${what}`)), timeoutMs);
  });
  return Promise.race([promise, late]).finally(() => clearTimeout(timer));
}
