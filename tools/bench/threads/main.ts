// What I/O threads take from the main thread: npm run bench -- threads.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { freePorts } from '@kiwi/test-cluster';
import { mainThreadSeconds, processorSecondsOf } from '../common/processes.ts';
import { pause, runProgram, say } from '../common/program.ts';
import { runBenchmark } from '../common/redis-benchmark.ts';
import { renderTable } from '../common/report.ts';
import { Server } from '../common/server.ts';

const definition = {
  command: 'bench -- threads',
  summary:
    'A node without I/O threads and one with them take turns under 50 clients without pipelines.\n' +
    'It needs openssl, and a redis-benchmark with TLS.',
  numbers: {
    threads: [2, 2, 128, 'the value of io-threads'],
    turns: [6, 1, 1000, 'turns of 25,000 commands'],
    idle: [60, 0, 3600, 'seconds until both nodes count as idle'],
  },
} as const;
const requests = 25_000;
const loads: [name: string, command: string, flags: string[]][] = [
  ['SET', 'set', []],
  ['GET', 'get', []],
  ['GET over TLS', 'get', ['--tls', '--insecure']],
];

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const certificate = join(directory, 'certificate');
  const key = join(directory, 'key');
  const subject = ['-subj', '/CN=localhost', '-nodes', '-out', certificate, '-keyout', key];
  execFileSync('openssl', ['req', '-x509', ...subject], { stdio: 'ignore' });
  const tls = [`--tls-certificate=${certificate}`, `--tls-key=${key}`, '--tls-clients=allowed'];
  const servers = (await freePorts(2)).map((port, i) => {
    const threads = `--io-threads=${i === 0 ? 1 : options.threads}`;
    return Server.kiwi(port, join(directory, `${i}`), [threads, ...tls]);
  });
  cleanup(() => Promise.all(servers.map((server) => server.stop())));
  await Promise.all(servers.map((server) => server.start()));

  const rows = [['', 'Main thread', 'All threads']];
  for (const [name, command, flags] of loads) {
    const load = { command, requests, depth: 1, clients: 50, valueBytes: 100, keys: 100_000 };
    const run = async (turns: number) => {
      for (let turn = 0; turn < turns; turn++)
        for (const { port } of servers) await runBenchmark({ ...load, port }, flags);
    };
    await run(3);
    const used = await secondsDuring(servers, () => run(options.turns));
    rows.push([name, ...cellsOf(used, 1e6 / requests / options.turns, 'µs')]);
  }
  await pause(1000 * options.idle);
  rows.push(['Idle', ...cellsOf(await secondsDuring(servers, () => pause(10_000)), 10, '%')]);
  say(`CPU time without and with I/O threads, and their ratio.\n\n${renderTable(rows)}\n`);
});

/** Returns the CPU time of each server's main thread, and that of all its threads. */
async function secondsDuring(servers: Server[], work: () => Promise<unknown>) {
  const read = () => [
    servers.map(({ processId }) => mainThreadSeconds(processId)),
    servers.map(({ processId }) => processorSecondsOf([processId])),
  ];
  const before = read();
  await work();
  return read().map((times, i) => times.map((now, j) => now - (before[i]?.[j] ?? 0)));
}

function cellsOf(used: number[][], factor: number, unit: string) {
  return used.map(([without = 0, threaded = 0]) => {
    const both = [without, threaded].map((seconds) => (seconds * factor).toFixed(1));
    return `${both.join(' and ')} ${unit} (${(threaded / without).toFixed(2)})`;
  });
}
