// Measures the files of a node whose data is overwritten all the time: npm run bench -- disk-usage.
import { join } from 'node:path';
import { bytesIn } from '../common/directory-size.mjs';
import { preload } from '../common/preload.mjs';
import { renderTable } from '../common/report.mjs';
import { freePorts } from '../../cluster/free-ports.mjs';
import { grouped, megabytes, pause, runProgram, say } from '../common/program.mjs';
import { Server } from '../common/server.mjs';
import { SetLoad } from './set-load.mjs';

const keyBytes = 16;
const valueBytes = 100;
const sampleMs = 500;

const definition = {
  command: 'bench -- disk-usage',
  summary:
    'Overwrites random keys of 100 bytes at full speed and compares the bytes of all files of the node with those of the data.',
  numbers: {
    keys: [1_000_000, 1, 1e8, 'keys'],
    seconds: [120, 1, 36_000, 'how long'],
  },
};

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const [port] = await freePorts(1);
  const server = Server.kiwi(port, directory, options.nodeFlags);
  cleanup(() => server.kill());
  await server.start();
  await preload({ port, keys: options.keys, valueBytes });
  const dataBytes = options.keys * (keyBytes + valueBytes);
  const load = new SetLoad({ port, keys: options.keys, valueBytes, depth: 100 });
  cleanup(() => load.stop().catch(() => undefined));
  const begin = performance.now();
  const samples = [];
  let spoken = 0;
  while (performance.now() - begin < options.seconds * 1000) {
    await pause(sampleMs);
    samples.push(bytesIn(join(directory, 'data')));
    const seconds = Math.floor((performance.now() - begin) / 1000);
    if (seconds < spoken + 10) continue;
    spoken = seconds;
    say(`${seconds} s: ${megabytes(samples.at(-1))} on disk, ${megabytes(load.bytes)} written`);
  }
  await load.stop();
  const row = (name, bytes) => [name, megabytes(bytes), (bytes / dataBytes).toFixed(2)];
  const rows = [
    [`after ${grouped(load.done)} SETs of ${megabytes(load.bytes)}`, 'bytes', 'times the data'],
    row('data (keys and values)', dataBytes),
    row('disk, at most', Math.max(...samples)),
    row('disk, at the end', samples.at(-1)),
  ];
  say(`\n${renderTable(rows)}`);
});
