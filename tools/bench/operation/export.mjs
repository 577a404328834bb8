// Measures what a copy of all data costs a node under full load: npm run bench -- export.
import { execFile } from 'node:child_process';
import { connect } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { preload } from '../common/preload.mjs';
import { runBenchmark, stopBenchmark } from '../common/redis-benchmark.mjs';
import { renderTable } from '../common/report.mjs';
import { median } from '../common/statistics.mjs';
import { freePorts } from '../../cluster/free-ports.mjs';
import { serverMain } from '../../cluster/kiwi-node.mjs';
import { memoryOfDescendants } from '../common/processes.mjs';
import { grouped, megabytes, pause, runProgram, say } from '../common/program.mjs';
import { encode, infoField } from '../common/request.mjs';
import { Server } from '../common/server.mjs';

const valueBytes = 100;

const definition = {
  command: 'bench -- export',
  summary:
    'Exports a million keys of 100 bytes, and sends them to a replica, while 50 clients use the node at full speed with ' +
    'pipelines of 16. Compares the rate meanwhile with that before and after, and the most memory with that before. The memory includes the converting process.',
  numbers: {
    rounds: [3, 1, 100, 'copies of each kind; medians are taken over them'],
    keys: [1_000_000, 1, 1e8, 'keys'],
    seconds: [3, 1, 600, 'how long the rate is measured between two copies'],
  },
};

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const [port] = await freePorts(1);
  const { keys } = options;
  const server = Server.kiwi(port, directory, options.nodeFlags);
  cleanup(() => server.kill());
  await server.start();
  await preload({ port, keys, valueBytes });
  const exported = [
    serverMain,
    'export',
    join(directory, 'dump.rdb'),
    `--address=127.0.0.1:${port}`,
  ];
  const copies = {
    export: () => promisify(execFile)(process.execPath, exported),
    'full sync': () => fullSync(port),
  };
  const rows = [['medians', 'load', 'without', 'meanwhile', 'ratio', 'duration', 'most memory']];
  for (const [name, copy] of Object.entries(copies)) {
    // The first full sync also starts the stream for replicas, which has a lasting cost of its own.
    say(`${name} of an idle node: ${(await during(port, copy)).seconds.toFixed(1)} s`);
    for (const command of ['get', 'set']) {
      const load = runBenchmark({
        port,
        command,
        keys,
        valueBytes,
        depth: 16,
        clients: 50,
        requests: 2e9,
      });
      rows.push([
        name,
        command.toUpperCase(),
        ...(await Promise.race([compare(port, copy, options), load])),
      ]);
      stopBenchmark();
    }
  }
  say(`\n${renderTable(rows)}`);
});

async function compare(port, copy, { rounds, seconds }) {
  const rest = () => during(port, () => pause(seconds * 1000));
  const runs = [];
  await rest();
  for (let before = await rest(); runs.length < rounds;) {
    const run = await during(port, copy);
    const after = await rest();
    const without = (before.rate + after.rate) / 2;
    // The node's own checkpoints raise its memory under writes, also without a copy.
    const bytes = run.peakBytes - before.peakBytes;
    runs.push({ ...run, without, ratio: run.rate / without, bytes });
    before = after;
  }
  const of = (field) => median(runs.map((run) => run[field]));
  return [
    ...[`${grouped(of('without'))}/s`, `${grouped(of('rate'))}/s`, of('ratio').toFixed(2)],
    ...[`${of('seconds').toFixed(1)} s`, megabytes(Math.max(...runs.map(({ bytes }) => bytes)))],
  ];
}

/** The node's commands per second during an action, and the most memory of all processes. */
async function during(port, action) {
  const processed = async () => Number(await infoField(port, 'total_commands_processed'));
  const memory = [memoryOfDescendants()];
  const sampling = setInterval(() => memory.push(memoryOfDescendants()), 250);
  const [before, beginMs] = [await processed(), performance.now()];
  await action().finally(() => clearInterval(sampling));
  const commands = (await processed()) - before;
  const seconds = (performance.now() - beginMs) / 1000;
  return { rate: commands / seconds, seconds, peakBytes: Math.max(...memory) };
}

/** Asks as a replica does, and drops the file, because a real replica has a machine of its own. */
function fullSync(port) {
  return new Promise((resolve, reject) => {
    let head = '';
    let left = null;
    const callback = (length, bytes) => {
      if (left !== null) left -= length;
      else {
        head += bytes.toString('latin1', 0, length);
        const found = /^\n*\+FULLRESYNC .*\r\n\n*\$(\d+)\r\n/.exec(head);
        if (found === null) return;
        left = found[0].length + Number(found[1]) - head.length;
      }
      if (left <= 0) resolve(socket.destroy());
    };
    const onread = { buffer: Buffer.alloc(1024 * 1024), callback };
    const socket = connect({ host: '127.0.0.1', port, onread }).on('error', reject);
    socket.on('close', () =>
      reject(new Error(`The full sync ended early: ${head.trim().slice(0, 80)}`)),
    );
    socket.write(encode(['PSYNC', '?', '-1']));
  });
}
