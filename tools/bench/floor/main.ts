// How far Kiwi is from the least that Node.js needs for a durable SET: npm run bench -- floor.
import { join } from 'node:path';
import { freePorts, waitUntil } from '@kiwi/test-cluster';
import { at } from '../../common/lists.ts';
import { Deployment } from '../common/deployment.ts';
import { runProgram, say } from '../common/program.ts';
import { runBenchmark } from '../common/redis-benchmark.ts';
import { renderTable } from '../common/report.ts';
import { Server } from '../common/server.ts';
import { inTurn, sum } from '../common/statistics.ts';
import { describeRatio } from '../compare/interval.ts';

const definition = {
  command: 'bench -- floor',
  summary:
    'Kiwi and a bare Node.js server take turns under SETs without pipelines, on one node and on\n' +
    'three. The bare server only logs, fsyncs and replicates.',
  numbers: { turns: [8, 2, 1000, 'measured turns of each load'] },
} as const;
/** Both servers need these until their code is optimized. */
const warmUpTurns = 4;
const loads = [
  { clients: 50, requests: 25_000 },
  { clients: 1, requests: 2_500 },
];
const bareServer = join(import.meta.dirname, 'bare-server.ts');

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const rows = [['Nodes', 'Clients', 'Floor, µs', 'Kiwi, µs', 'Kiwi divided by the floor']];
  for (const nodes of [1, 3]) {
    const bare = await bareDeployment(join(directory, `bare-${nodes}`), nodes);
    const kiwi = await Deployment.kiwi(join(directory, `kiwi-${nodes}`), nodes, []);
    const kill = () => Promise.all([bare.kill(), kiwi.kill()]);
    cleanup(kill);
    await Promise.all([startBare(bare), kiwi.start()]);
    const ports = [at(bare.ports, 0), (await kiwi.leader()).port];
    for (const load of loads) {
      const sides = [bare, kiwi].map((deployment, i) => {
        return { deployment, port: at(ports, i), costs: new Array<number>() };
      });
      for (let turn = -warmUpTurns; turn < options.turns; turn++) {
        for (const { deployment, port, costs } of inTurn(Math.abs(turn), sides)) {
          const before = deployment.processorSeconds();
          await runBenchmark({
            ...load,
            port,
            command: 'set',
            depth: 1,
            valueBytes: 100,
            keys: 1e5,
          });
          const seconds = deployment.processorSeconds() - before;
          if (turn >= 0) costs.push((1e6 * seconds) / load.requests);
        }
      }
      const [floor = [], own = []] = sides.map(({ costs }) => costs);
      rows.push([String(nodes), String(load.clients), ...cellsOf(floor, own)]);
    }
    await kill();
  }
  say(`CPU time per SET, of all nodes together.\n\n${renderTable(rows)}\n`);
});

/** The first server leads. */
async function bareDeployment(directory: string, nodes: number) {
  const ports = await freePorts(nodes);
  const servers = ports.map((port, i) => {
    const file = join(directory, `log-${port}`);
    const args = i === 0 ? ['leader', file, ...ports] : ['follower', file, port];
    const command = { program: process.execPath, args: [bareServer, ...args.map(String)] };
    return new Server(port, directory, command);
  });
  return new Deployment(servers);
}

/** The leader dials each follower only once. */
async function startBare({ servers }: Deployment) {
  for (const follower of servers.slice(1)) {
    follower.launch();
    await waitUntil('a follower listens', () => follower.lastLines().includes('listening'));
  }
  await at(servers, 0).start();
}

function cellsOf(floor: number[], own: number[]) {
  const means = [floor, own].map((costs) => (sum(costs) / costs.length).toFixed(0));
  return [...means, describeRatio(own, floor)];
}
