import { withClient } from '../common/client.mjs';
import { fill, repeating } from '../common/command-load.mjs';
import { frame, randomBelow, valueOf } from '../common/commands.mjs';
import { atLeast, atMost, milliseconds, ratio } from '../common/scorecard.mjs';
import { settle } from '../common/turns.mjs';
import { grouped } from '../common/program.mjs';
import { measureReads } from './device.mjs';
import { withoutPageCache } from './page-cache.mjs';
import { peaksDuring } from './peak.mjs';

const elementBytes = 250;
const timesTheBudget = 1.5;
/** Elements per RPUSH and LPOP. */
const batch = 10;
/** Few, because each read brings the neighbours of its element into memory. */
const pointReads = 500;
const queueParts = 4;

const element = (n) => valueOf(n, elementBytes);
const idOf = (n) => `${n + 1}-0`;
const push = (first) =>
  frame('RPUSH', 'list', ...Array.from({ length: batch }, (_, i) => element(first + i)));

/** How to append the batch that begins with element n, and how to read one element. */
const collections = {
  list: {
    append: (first) => [push(first)],
    read: (n) => ['LINDEX', 'list', `${n}`],
    elementIn: (reply) => reply,
  },
  stream: {
    append: (first) =>
      Array.from({ length: batch }, (_, i) =>
        frame('XADD', 'stream', idOf(first + i), 'job', element(first + i)),
      ),
    read: (n) => ['XRANGE', 'stream', idOf(n), idOf(n)],
    elementIn: (reply) => reply[0]?.[1][1],
  },
};

/** Measures a list and a stream that are each larger than the budget, on a node of their own. */
export async function measureCollections(trial) {
  const unit = batch * queueParts;
  const length =
    unit * Math.max(25, Math.ceil((timesTheBudget * trial.budget) / elementBytes / unit));
  const server = await trial.startKiwi('collections', trial.flags);
  const [peak] = await peaksDuring([server], async () => {
    for (const [name, { append }] of Object.entries(collections)) {
      const rate = await runBatches(server, 0, length, append);
      trial.card.add([`filling a ${name} of ${grouped(length)} elements`, `${grouped(rate)}/s`]);
    }
    await settle([server], 30_000);
    await withoutPageCache([server], async () => {
      for (const name of Object.keys(collections)) await readPoints(trial, server, name, length);
      await runQueue(trial, server, length);
    });
  });
  trial.reportMemory('most memory with the list and the stream', peak);
  await trial.remove(server);
}

/** One client keeps the order. Returns the elements per second. */
async function runBatches({ port }, first, count, framesOf) {
  const beginMs = performance.now();
  await fill({ port, clients: 1, to: count / batch, framesOf: (n) => framesOf(first + n * batch) });
  return (1000 * count) / (performance.now() - beginMs);
}

/** Reads the older half, because the newest elements may still be in memory. */
async function readPoints({ card }, server, name, length) {
  const { read } = collections[name];
  const commandsOf = repeating(() => [frame(...read(randomBelow(length / 2)))]);
  const run = await measureReads({ server, commandsOf, clients: 1, depth: 1, count: pointReads });
  const bytes = `${grouped(run.readBytes)} bytes read`;
  card.add([`${read(0)[0]} of one cold element, p50`, milliseconds(run.p50Ms), bytes]);
  const format = (reads) => reads.toFixed(2);
  if (run.reads !== null) {
    card.add(['  reads of the device', format(run.reads)], atMost(run.reads, 3, format));
  }
  await verify(server, name, length, 0);
}

/** Replaces every element of the list once, after a part that warms the node up. */
async function runQueue({ card }, server, length) {
  const count = length / queueParts;
  const turn = (first) => [push(first), frame('LPOP', 'list', `${batch}`)];
  const rates = [];
  for (let part = 0; part <= queueParts; part++) {
    rates.push(await runBatches(server, length + part * count, count, turn));
  }
  const share = rates.at(-1) / rates[1];
  const beside = `${grouped(rates[1])} in the first (${ratio(share)})`;
  card.add(
    ['queue, elements per second in the last quarter', grouped(rates.at(-1)), beside],
    atLeast(share, 0.9),
  );
  await verify(server, 'list', length, rates.length * count);
}

function verify({ port }, name, length, popped) {
  const { read, elementIn } = collections[name];
  return withClient(port, async (client) => {
    for (const n of [0, length - 1, ...Array.from({ length: 200 }, () => randomBelow(length))]) {
      if (elementIn(await client.call(...read(n))) === element(popped + n)) continue;
      throw new Error(`Element ${n} of the ${name} is wrong or missing.`);
    }
  });
}
