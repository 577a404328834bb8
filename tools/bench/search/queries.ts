import { at } from '../../common/lists.ts';
import { listOf, withClient } from '../common/client.ts';
import { frame } from '../common/commands.ts';
import type { Server } from '../common/server.ts';
import { inTurn, median, sum } from '../common/statistics.ts';
import { after } from '../common/command-load.ts';
import { measure, settle } from '../common/turns.ts';
import type { Rounds } from '../common/turns.ts';

export interface Side {
  server: Server;
  commandOf: (n: number) => string[];
}

/** V8 has compiled the path of a query after about this many. */
const warmingQueries = 4_000;

function loadOf({ server, commandOf }: Side, queries: number) {
  const frames = Array.from({ length: queries }, (_, n) => frame(...commandOf(n)));
  function* commandsOf() {
    for (;;) yield* frames;
  }
  return { server, commandsOf, clients: 1, depth: 1 };
}

/** The share of the true neighbours that a server finds, in as many queries as the time allows. */
async function recallOf({ server, commandOf }: Side, truths: number[][], seconds: number) {
  return withClient(server.port, async (client) => {
    const isOver = after(seconds);
    const shares = [];
    for (const [n, truth] of truths.entries()) {
      const [name = '', ...args] = commandOf(n);
      const reply = await client.call(name, ...args.map((arg) => Buffer.from(arg, 'latin1')));
      // Kiwi's reply begins with a number, and has keys where Redis has numbers.
      const found = listOf(reply)
        .filter((one) => typeof one === 'string')
        .map((key) => Number(key.replace('doc:', '')));
      shares.push(truth.filter((document) => found.includes(document)).length / truth.length);
      if (isOver()) break;
    }
    return sum(shares) / shares.length;
  });
}

/**
 * Sends queries one at a time to several servers in turns. Returns for each its `recall`, and the
 * `ms` of CPU time that its whole process needs for a query.
 */
export async function compareQueries(
  sides: Side[],
  truths: number[][],
  { rounds, seconds }: Rounds,
) {
  const loads = sides.map((side) => loadOf(side, truths.length));
  await settle([at(sides, 0).server], 30_000);
  const recalls = [];
  for (const side of sides) recalls.push(await recallOf(side, truths, 3 * seconds));
  await measure({ ...at(loads, 0), count: warmingQueries, isOver: after(4 * seconds) });
  const times = sides.map((): number[] => []);
  for (let round = 0; round < rounds; round++) {
    for (const [i, load] of inTurn(round, [...loads.entries()])) {
      at(times, i).push((await measure({ ...load, isOver: after(seconds) })).microseconds / 1000);
    }
  }
  return recalls.map((recall, i) => ({ recall, ms: median(at(times, i)) }));
}
