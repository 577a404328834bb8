// One field of a JSON document, beside one of a hash: npm run bench -- json.
import { join } from 'node:path';
import { freePorts } from '../../cluster/free-ports.mjs';
import { versionOf } from '../common/environment.mjs';
import { processorSeconds } from '../common/processor-time.mjs';
import { renderTable } from '../common/report.mjs';
import { Server } from '../common/server.mjs';
import { inTurn, median } from '../common/statistics.mjs';
import { grouped, runProgram, say } from '../common/program.mjs';
import { runLoad } from '../shards/load.mjs';
import { fillings, pipelinesOf, requests } from './requests.mjs';

const definition = {
  command: 'bench -- json',
  summary:
    'Reads and writes one field of a 1 kB document on one node, with 50 clients. Compares that\n' +
    'with a hash of the same fields, and with Kvrocks with synced writes if it is on the PATH.',
  numbers: {
    keys: [10_000, 16, 1_000_000, 'documents, and as many hashes'],
    rounds: [7, 1, 100, 'rounds, after one that warms the servers up'],
    seconds: [1, 0.1, 60, 'duration of each run'],
  },
};
const depths = [1, 16];
const pairs = [
  ['JSON.GET', 'HGET'],
  ['JSON.SET', 'HSET'],
];

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const filled = async (name, flags) => {
    const [port] = await freePorts(1);
    const server = Server[name](port, join(directory, name), flags);
    cleanup(() => server.kill());
    await server.start();
    for (const kind of fillings)
      await runLoad([{ port, ...pipelinesOf(kind, options.keys, 1) }], 0);
    return port;
  };
  const version = versionOf('kvrocks');
  const kiwi = await filled('kiwi', options.nodeFlags);
  const kvrocks = version && (await filled('kvrocks'));

  const rows = [['Command, pipeline', 'JSON', 'Hash', ...(kvrocks ? ['JSON in Kvrocks'] : [])]];
  for (const [json, hash] of pairs) {
    for (const depth of depths) {
      const loadOf = (port, name) => ({
        port,
        ...pipelinesOf(requests[name], options.keys, depth),
      });
      const loads = [loadOf(kiwi, json), loadOf(kiwi, hash)];
      if (kvrocks) loads.push(loadOf(kvrocks, json));
      const [own, ofHash, ofKvrocks] = await takeTurns(loads, depth, options);
      rows.push([
        `${json}, ${depth}`,
        `${rateOf(own)}, ${timeOf(own)}`,
        `${rateOf(ofHash)}, ${timeOf(ofHash)} (${ratioOf(own, ofHash)})`,
        // Kvrocks reports its processor time in whole seconds, which is too coarse.
        ...(kvrocks ? [`${rateOf(ofKvrocks)} (${ratioOf(own, ofKvrocks)})`] : []),
      ]);
    }
  }
  say(`Requests per second and processor time per request, medians of ${options.rounds} rounds.`);
  say("In parentheses: Kiwi's rate with JSON divided by this one, within each round.\n");
  say(renderTable(rows));
  say(version ?? 'Kvrocks is not on the PATH.');
});

/** Returns the runs of each load. The order alternates, so that a drift meets all alike. */
async function takeTurns(loads, depth, { rounds, seconds }) {
  const runs = loads.map(() => []);
  for (let round = 0; round <= rounds; round++) {
    for (const [i, load] of inTurn(round, [...loads.entries()])) {
      const [before, startMs] = [processorSeconds([load]), performance.now()];
      const commands = depth * (await runLoad([load], seconds));
      const rate = (1000 * commands) / (performance.now() - startMs);
      const microseconds = (1e6 * (processorSeconds([load]) - before)) / commands;
      if (round > 0) runs[i].push({ rate, microseconds });
    }
  }
  return runs;
}

function rateOf(runs) {
  return grouped(median(runs.map(({ rate }) => rate)));
}

function timeOf(runs) {
  return `${median(runs.map(({ microseconds }) => microseconds)).toFixed(1)} µs`;
}

function ratioOf(runs, others) {
  return median(runs.map(({ rate }, round) => rate / others[round].rate)).toFixed(2);
}
