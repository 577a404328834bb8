// Processor time and memory of idle processes: npm run bench -- idle.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { buildServer, serverMain } from '../../cluster/kiwi-node.mjs';
import { renderTable } from '../common/report.mjs';
import { median } from '../common/statistics.mjs';
import { startMachines } from './machines.mjs';
import { usageOf } from './usage.mjs';

const help = `npm run bench -- idle [--shards 1,4] [--settle 120] [--seconds 30] [--against CHECKOUT]

Measures the processor time, the wake-ups and the memory of processes that have nothing to do. It
needs Linux. Each cluster has three machines, and with shards a fourth one that only forwards.

--settle gives V8 this many seconds to compile hot code and to return the memory of the start.
--against runs the same clusters from another built checkout at the same time.
`;
const { values } = parseArgs({
  options: {
    shards: { type: 'string', default: '1,4' },
    settle: { type: 'string', default: '120' },
    seconds: { type: 'string', default: '30' },
    against: { type: 'string' },
    help: { type: 'boolean' },
  },
});
const [settle, seconds] = [values.settle, values.seconds].map(Number);
const shardCounts = values.shards.split(',').map(Number);
if (values.help || ![settle, seconds, ...shardCounts].every((value) => value > 0)) {
  process.stdout.write(help);
  process.exit(values.help ? 0 : 1);
}

buildServer();
const programs = [['this', serverMain]];
if (values.against !== undefined) {
  programs.push(['other', resolve(values.against, 'apps/kiwi-server/dist/main.js')]);
}
const directory = mkdtempSync(join(tmpdir(), 'kiwi-bench-'));
process.on('SIGINT', () => process.exit(130));
const clusters = [];
try {
  for (const shards of shardCounts) {
    for (const [checkout, main] of programs) {
      const machines = await startMachines(main, shards, join(directory, `${clusters.length}`));
      clusters.push({ checkout, shards, machines });
    }
  }
  await Promise.all(clusters.map(({ machines }) => machines.ready()));
  await pause(1000 * settle);
  const head = ['Shards', 'Process', 'Checkout', '% of a core', 'Highest', 'Wake-ups/s', 'MiB'];
  const rows = (await Promise.all(clusters.map(measure))).flat();
  rows.sort((a, b) => a[0] - b[0] || a[1].localeCompare(b[1]));
  process.stdout.write(`Medians of the processes. Memory is private.\n\n`);
  process.stdout.write(`${renderTable([head, ...rows])}\n`);
} finally {
  await Promise.all(clusters.map(({ machines }) => machines.stop()));
  rmSync(directory, { recursive: true });
}

/** One row for each role in a cluster. */
async function measure({ checkout, shards, machines }) {
  const processes = await machines.processes();
  const before = processes.map(({ pid }) => usageOf(pid));
  await pause(1000 * seconds);
  const figures = processes.map(({ pid, role }, i) => {
    const after = usageOf(pid);
    const perMs = (name) => (after[name] - before[i][name]) / (after.atMs - before[i].atMs);
    const [percent, wakeUps] = [100 * perMs('processorMs'), 1000 * perMs('wakeUps')];
    return { role, percent, wakeUps, mebibytes: after.bytes / 2 ** 20 };
  });
  return [...new Set(figures.map(({ role }) => role))].map((role) => {
    const all = (name) => figures.filter((one) => one.role === role).map((one) => one[name]);
    const percents = [median(all('percent')), Math.max(...all('percent'))];
    const others = [median(all('wakeUps')), median(all('mebibytes'))];
    const texts = [...percents.map((n) => n.toFixed(2)), ...others.map((n) => n.toFixed(0))];
    return [`${shards}`, role, checkout, ...texts];
  });
}
