import type { Redis } from 'ioredis';
import { withClient } from '../bench/common/client.ts';
import { pause } from '../bench/common/program.ts';
import type { Nodes } from '../bench/failover/nodes.ts';
import { at } from '../common/lists.ts';

/** The nodes compile their code in this time, and the picture leaves it out. */
const warmUpMs = 3_000;
/** The picture shows this much time before the kill, and after the pause. */
const marginMs = 150;
const timeoutMs = 30_000;

/** What happened. Times are milliseconds since the kill. */
export interface Failover {
  /** The id of the first leader. */
  killed: number;
  /** The id of the client's node. */
  clientNode: number;
  /** The next leader. */
  elected: { id: number; at: number };
  /** The time of each reply. */
  replies: number[];
  /** The longest wait of the client across the failover. */
  gap: { from: number; to: number };
  /** The time to show. */
  span: { from: number; to: number };
  /** The value that both survivors have at the end. */
  counter: number;
}

/**
 * Kills the leader while a client of another node sends one INCR after the other.
 *
 * @throws Error if the client gets an error, or the counter differs from the acknowledged writes
 */
export async function recordFailover(nodes: Nodes): Promise<Failover> {
  const killed = await nodes.settled();
  const survivors = [1, 2, 3].filter((id) => id !== killed);
  const clientNode = at(survivors, 0);
  const elections: Failover['elected'][] = [];
  nodes.onLine((id, line) => {
    if (line.includes('"role":"leader"')) elections.push({ id, at: performance.now() });
  });

  const { replies, killedAt, resumed } = await withClient(
    at(nodes.ports, clientNode - 1),
    (client) => countThroughKill(client, () => nodes.kill(killed)),
  );
  for (const id of survivors) {
    const counter = await withClient(at(nodes.ports, id - 1), (client) => client.get('counter'));
    if (Number(counter) !== replies.length) {
      throw new Error(`Node ${id} has ${counter}, after ${replies.length} acknowledged writes.`);
    }
  }
  const [elected] = elections;
  if (elected === undefined || elections.length > 1 || elected.at < killedAt) {
    throw new Error('The picture needs exactly one election, after the kill. Try again.');
  }

  const times = replies.map((ms) => ms - killedAt);
  const gap = longestGap(
    times.slice(
      times.findLastIndex((ms) => ms <= 0),
      resumed + 1,
    ),
  );
  return {
    killed,
    clientNode,
    elected: { id: elected.id, at: elected.at - killedAt },
    replies: times,
    gap,
    span: { from: -marginMs, to: at(times, -1) },
    counter: replies.length,
  };
}

/** `resumed` is the index of the first reply that the killed leader cannot have committed. */
async function countThroughKill(client: Redis, kill: () => Promise<{ killedAt: number }>) {
  const replies: number[] = [];
  const increment = async () => {
    const value = await client.incr('counter');
    replies.push(performance.now());
    if (value !== replies.length) throw new Error(`INCR number ${replies.length} gave ${value}.`);
  };
  // This rejects a command that never gets its reply.
  setTimeout(() => client.disconnect(), timeoutMs).unref();

  let isDead = false;
  const killing = pause(warmUpMs)
    .then(kill)
    .finally(() => (isDead = true));
  while (!isDead) await increment();
  const { killedAt } = await killing;
  const resumed = replies.length;
  await increment();
  while (at(replies, -1) < at(replies, resumed) + marginMs) await increment();
  return { replies, killedAt, resumed };
}

function longestGap(times: number[]) {
  const gaps = times.slice(1).map((to, i) => ({ from: at(times, i), to }));
  return gaps.reduce((a, b) => (b.to - b.from > a.to - a.from ? b : a));
}
