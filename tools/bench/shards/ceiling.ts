// What shards could give the clients of one address with enough cores: npm run bench -- ceiling.
import { join } from 'node:path';
import { allShards } from '@kiwi/sharding';
import { at } from '../../common/lists.ts';
import { freePort } from '../common/ports.ts';
import { processorSeconds } from '../common/processor-time.ts';
import { runProgram, say } from '../common/program.ts';
import { runBenchmark } from '../common/redis-benchmark.ts';
import { renderTable } from '../common/report.ts';
import { Server } from '../common/server.ts';
import { inTurn } from '../common/statistics.ts';
import { describeRatio } from '../compare/interval.ts';

const definition = {
  command: 'bench -- ceiling',
  summary:
    'Plain clients load the first port of a node with shards, and a node without. The ceiling is\n' +
    "the latter's CPU time divided by that of the busiest process. It is a projection to a host\n" +
    'with a core for each process.',
  numbers: {
    shards: [4, 2, 64, 'shards of the first node'],
    turns: [10, 2, 1000, 'measured turns of each load'],
  },
} as const;
/** Every process needs these until its code is optimized. */
const warmUpTurns = 2;
const loads = [
  { command: 'set', depth: 16, clients: 48, requests: 200_000 },
  { command: 'get', depth: 16, clients: 48, requests: 300_000 },
  { command: 'set', depth: 1, clients: 192, requests: 60_000 },
  { command: 'get', depth: 1, clients: 192, requests: 90_000 },
  { command: 'set', depth: 1, clients: 48, requests: 20_000 },
  { command: 'get', depth: 1, clients: 48, requests: 30_000 },
];

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const portsOfNodes: number[][] = [];
  for (const shards of [1, options.shards]) {
    const port = await freePort(shards);
    const server = Server.kiwi(port, join(directory, `shards-${shards}`), [`--shards=${shards}`]);
    cleanup(() => server.stop());
    await server.start();
    portsOfNodes.push(allShards(shards).map((shard) => port + shard));
  }
  const rows = [['Command', 'Pipeline', 'Clients', 'Ceiling']];
  for (const load of loads) {
    const sides = portsOfNodes.map((ports) => ({ ports, costs: new Array<number>() }));
    for (let turn = -warmUpTurns; turn < options.turns; turn++) {
      for (const { ports, costs } of inTurn(Math.abs(turn), sides)) {
        const seconds = await busiestSeconds(ports, load);
        if (turn >= 0) costs.push(seconds);
      }
    }
    const [whole = [], busiest = []] = sides.map(({ costs }) => costs);
    const ceiling = describeRatio(whole, busiest);
    rows.push([load.command.toUpperCase(), String(load.depth), String(load.clients), ceiling]);
  }
  say(`${renderTable(rows)}\n`);
});

/** Loads the first port, and returns the CPU time of the process that has used most. */
async function busiestSeconds(ports: number[], load: (typeof loads)[number]) {
  const used = () => ports.map((port) => processorSeconds([{ port }]));
  const before = used();
  await runBenchmark({ ...load, port: at(ports, 0), valueBytes: 100, keys: 1e5 });
  return Math.max(...used().map((seconds, i) => seconds - at(before, i)));
}
