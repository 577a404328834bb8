// CPU time per command with one shard and with several: npm run bench -- shards.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { keySlot } from '@kiwi/keyspace';
import { allShards, shardOfSlot } from '@kiwi/sharding';
import { at, times } from '../../common/lists.ts';
import { keyOf } from '../common/commands.ts';
import { freePort } from '../common/ports.ts';
import { processorSeconds } from '../common/processor-time.ts';
import { renderTable } from '../common/report.ts';
import { Server } from '../common/server.ts';
import { inTurn, median, quotients } from '../common/statistics.ts';
import { batchesOf, requestsOf, runLoad } from './load.ts';
import type { Command, PortLoad } from './load.ts';

const help = `npm run bench -- shards [--shards 4] [--rounds 5] [--seconds 2] [--depths 1,16] [--batch 100]

Measures the CPU time of all server processes per command, on one machine. Each process has
50 clients. A cluster client sends each command to its shard. A forwarded command goes to any other.

Processes that compete for few cores need more time per command, with shards or without. So one
shard under load is compared with one node, and all shards under load with as many separate nodes.

A second table compares one MGET or MSET of --batch keys from all shards with a pipeline of as many
forwarded GETs or SETs. --depths= leaves out the first table.
`;
const { values } = parseArgs({
  options: {
    shards: { type: 'string', default: '4' },
    rounds: { type: 'string', default: '5' },
    seconds: { type: 'string', default: '2' },
    depths: { type: 'string', default: '1,16' },
    batch: { type: 'string', default: '100' },
    'no-build': { type: 'boolean' },
    help: { type: 'boolean' },
  },
});
const shards = Number(values.shards);
const rounds = Number(values.rounds);
const seconds = Number(values.seconds);
const depths = values.depths === '' ? [] : values.depths.split(',').map(Number);
const batch = Number(values.batch);
if (values.help || ![shards - 1, rounds, seconds, batch, ...depths].every((value) => value > 0)) {
  process.stdout.write(help);
  process.exit(values.help ? 0 : 1);
}

const keys = times(100_000, (n) => keyOf(n));
const directory = mkdtempSync(join(tmpdir(), 'kiwi-bench-'));
process.on('SIGINT', () => process.exit(130));
const servers: Server[] = [];
try {
  const ports = [];
  const separateNodes = depths.length > 0 ? allShards(shards).fill(1) : [];
  for (const [i, count] of [shards, ...separateNodes].entries()) {
    const port = await freePort(count);
    const server = Server.kiwi(port, join(directory, `server-${i}`), [`--shards=${count}`]);
    servers.push(server);
    await server.start();
    ports.push(port);
  }
  const first = at(ports, 0);
  const separate = ports.slice(1);
  const spread = (isOwn: boolean) =>
    allShards(shards).map((shard) => ({
      port: first + shard,
      keys: keys.filter((key) => (shardOfSlot(keySlot(key), shards) === shard) === isOwn),
    }));
  const own = spread(true);
  const baseline = separate.map((port, i) => ({ ...at(own, i), port }));
  const alone = [baseline.slice(0, 1), own.slice(0, 1)];
  const together = [baseline, own, spread(false)];
  const rows = [
    ['Command, pipeline', 'One node', 'One shard', 'All nodes', 'All shards', 'Forwarded'],
  ];
  for (const way of depths.length > 0 ? together : [own]) {
    await runLoad(loadsOf(way, 'SET', 100), 0);
  }
  for (const command of ['SET', 'GET'] as const) {
    for (const depth of depths) {
      const row = [`${command}, ${depth}`];
      for (const ways of [together, alone]) {
        const loads = ways.map((way) => loadsOf(way, command, depth));
        row.splice(1, 0, ...(await compare(loads, depth)));
      }
      rows.push(row);
    }
  }
  const batchRows = [[`${batch} keys`, 'Forwarded in a pipeline', 'One divided command']];
  for (const command of ['SET', 'GET'] as const) {
    const batches = batchesOf(command, keys, batch);
    const divided = allShards(shards).map((shard) => ({ port: first + shard, ...batches }));
    const costs = await compare([loadsOf(spread(false), command, batch), divided], 1);
    batchRows.push([`${command}, M${command}`, ...costs]);
  }
  const tables = [rows, batchRows].filter(({ length }) => length > 1).map(renderTable);
  process.stdout.write(
    `Medians of ${rounds} rounds with ${shards} shards, and ratios to the column that is compared.\n\n${tables.join('\n\n')}\n`,
  );
} finally {
  await Promise.all(servers.map((server) => server.stop()));
  rmSync(directory, { recursive: true });
}

function loadsOf(way: { port: number; keys: string[] }[], command: Command, depth: number) {
  return way.map(({ port, keys }) => ({ port, ...requestsOf(command, keys, depth) }));
}

/**
 * The loads take turns. The order alternates. The first rounds only warm them up. The cost of a
 * pipeline is divided by `depth`.
 */
async function compare(loads: PortLoad[][], depth: number) {
  const costs = loads.map((): number[] => []);
  for (let round = -2; round <= rounds; round++) {
    for (const [i, load] of inTurn(round, [...loads.entries()])) {
      const before = processorSeconds(load);
      const commands = depth * (await runLoad(load, seconds));
      if (round > 0) at(costs, i).push((1e6 * (processorSeconds(load) - before)) / commands);
    }
  }
  return costs.map((own, i) => {
    const ratio = median(quotients(own, at(costs, 0)));
    return `${median(own).toFixed(1)} µs${i === 0 ? '' : ` (${ratio.toFixed(2)})`}`;
  });
}
