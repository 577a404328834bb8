import { withClient } from '../bench/common/client.ts';
import { pause } from '../bench/common/program.ts';

/** The nodes compile their code in this time, and the picture leaves it out. */
const warmUpMs = 3_000;
/** The picture shows this much time before the kill, and after the pause. */
const marginMs = 150;
const timeoutMs = 30_000;

/**
 * What happened. Times are milliseconds since the kill.
 *
 * @typedef {object} Failover
 * @property {number} killed the id of the first leader
 * @property {number} clientNode the id of the client's node
 * @property {{ id: number, at: number }} elected the next leader
 * @property {number[]} replies the time of each reply
 * @property {{ from: number, to: number }} gap the longest wait of the client across the failover
 * @property {{ from: number, to: number }} span the time to show
 * @property {number} counter the value that both survivors have at the end
 */

/**
 * Kills the leader while a client of another node sends one INCR after the other.
 *
 * @returns {Promise<Failover>}
 * @throws Error if the client gets an error, or the counter differs from the acknowledged writes
 */
export async function recordFailover(nodes) {
  const killed = await nodes.settled();
  const survivors = [1, 2, 3].filter((id) => id !== killed);
  const [clientNode] = survivors;
  const elections = [];
  nodes.onLine((id, line) => {
    if (line.includes('"role":"leader"')) elections.push({ id, at: performance.now() });
  });

  const { replies, killedAt, resumed } = await withClient(nodes.ports[clientNode - 1], (client) =>
    countThroughKill(client, () => nodes.kill(killed)),
  );
  for (const id of survivors) {
    const counter = await withClient(nodes.ports[id - 1], (client) => client.get('counter'));
    if (Number(counter) !== replies.length) {
      throw new Error(`Node ${id} has ${counter}, after ${replies.length} acknowledged writes.`);
    }
  }
  const [elected] = elections;
  if (elections.length !== 1 || elected.at < killedAt) {
    throw new Error('The picture needs exactly one election, after the kill. Try again.');
  }

  const times = replies.map((at) => at - killedAt);
  const gap = longestGap(
    times.slice(
      times.findLastIndex((at) => at <= 0),
      resumed + 1,
    ),
  );
  return {
    killed,
    clientNode,
    elected: { id: elected.id, at: elected.at - killedAt },
    replies: times,
    gap,
    span: { from: -marginMs, to: times.at(-1) },
    counter: replies.length,
  };
}

/** `resumed` is the index of the first reply that the killed leader cannot have committed. */
async function countThroughKill(client, kill) {
  const replies = [];
  const increment = async () => {
    const value = await client.incr('counter');
    replies.push(performance.now());
    if (value !== replies.length) throw new Error(`INCR number ${replies.length} gave ${value}.`);
  };
  // This rejects a command that never gets its reply.
  setTimeout(() => client.disconnect(), timeoutMs).unref();

  let death = null;
  const killing = pause(warmUpMs).then(async () => (death = await kill()));
  while (death === null) await increment();
  const { killedAt } = await killing;
  const resumed = replies.length;
  await increment();
  while (replies.at(-1) < replies[resumed] + marginMs) await increment();
  return { replies, killedAt, resumed };
}

function longestGap(times) {
  const gaps = times.slice(1).map((to, i) => ({ from: times[i], to }));
  return gaps.reduce((a, b) => (b.to - b.from > a.to - a.from ? b : a));
}
