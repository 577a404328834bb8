// How fast many keys with one expiry time are deleted: npm run bench -- expiry.
import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import { Connection } from '../common/connection.ts';
import { Deployment } from '../common/deployment.ts';
import { grouped, pause, runProgram, say, seconds } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { encode, infoField } from '../common/request.ts';

const definition = {
  command: 'bench -- expiry',
  summary:
    'Lets many keys expire at once, on one node and on three. Meanwhile, each node has a client\n' +
    'that writes and one that reads, and their longest wait is measured.',
  numbers: {
    keys: [1_000_000, 1_000, 100_000_000, 'keys with the same expiry time'],
    'lead-seconds': [20, 1, 3_600, 'the time for writing the keys and for their checkpoint'],
  },
} as const;
const pipelineDepth = 1_000;
const value = 'v'.repeat(100);

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const rows = [['Nodes', 'Gone after', 'Longest SET', 'Longest GET']];
  for (const nodes of [1, 3]) {
    const kiwi = await Deployment.kiwi(join(directory, `${nodes}`), nodes, options.nodeFlags);
    cleanup(() => kiwi.kill());
    await kiwi.start();
    const { ports } = kiwi;
    const expiryMs = Date.now() + 1000 * options['lead-seconds'];
    await fill(at(ports, 0), options.keys, expiryMs);
    if (Date.now() > expiryMs) throw new Error('Writing took too long. Raise --lead-seconds.');
    await pause(expiryMs - Date.now());

    const gone = untilNoTtls(ports).then(() => Date.now() - expiryMs);
    const waits = await Promise.all(
      [
        ['SET', 'ready', '1'],
        ['GET', 'ready'],
      ].map(async (command) => {
        const ofNodes = await Promise.all(ports.map((port) => longestWait(port, command, gone)));
        return `${Math.max(...ofNodes).toFixed(0)} ms`;
      }),
    );
    rows.push([`${nodes}`, seconds(await gone), ...waits]);
    await kiwi.kill();
  }
  say(`${grouped(options.keys)} keys with one expiry time.\n\n${renderTable(rows)}\n`);
});

async function fill(port: number, keys: number, expiryMs: number) {
  const connection = new Connection(port);
  for (let first = 0; first < keys; first += pipelineDepth) {
    const frames = Array.from({ length: Math.min(pipelineDepth, keys - first) }, (_, i) =>
      encode(['SET', `key:${first + i}`, value, 'PXAT', `${expiryMs}`]),
    );
    await connection.send(frames.join(''), frames.length);
  }
  connection.close();
}

async function untilNoTtls(ports: number[]) {
  for (const port of ports) {
    while (!/expires=0\b/.test(String(await infoField(port, 'db0')))) await pause(100);
  }
}

/** Repeats a command until the end, and returns the longest time for one reply in ms. */
async function longestWait(port: number, command: string[], end: Promise<unknown>) {
  const connection = new Connection(port);
  const state = { hasEnded: false };
  const stop = () => (state.hasEnded = true);
  end.then(stop, stop);
  let longestMs = 0;
  while (!state.hasEnded) {
    const sentMs = performance.now();
    await connection.send(encode(command), 1);
    longestMs = Math.max(longestMs, performance.now() - sentMs);
    await pause(5);
  }
  connection.close();
  return longestMs;
}
