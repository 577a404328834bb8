// Measures how long large values delay all other clients: npm run bench -- large-values.
// See options.mjs for the options.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Nodes } from '../failover/nodes.mjs';
import { describeEnvironment } from '../common/environment.mjs';
import { renderTable } from '../common/report.mjs';
import { median } from '../common/statistics.mjs';
import { buildServer } from '../../cluster/kiwi-node.mjs';
import { LargeClient } from './large-client.mjs';
import { help, parseOptions } from './options.mjs';
import { SmallClient } from './small-client.mjs';

const megabyte = 1_000_000;
const key = 'large';
/** Includes later effects of a command, such as a checkpoint or garbage collection. */
const aftermathMs = 500;

/** Clean-up functions, also run on Ctrl-C; last in, first out. */
const cleanups = [];

async function main() {
  const options = parseOptions(process.argv.slice(2));
  if (options.help) return void process.stdout.write(help);
  if (options.build) buildServer();
  // In the repository and not in /tmp, which may be in memory, because the disk is part of the
  // measurement.
  mkdirSync('bench-results', { recursive: true });
  const directory = mkdtempSync(resolve('bench-results', 'tmp-'));
  cleanups.push(() => rmSync(directory, { recursive: true, force: true }));
  const nodes = await Nodes.start(directory, options.nodeFlags);
  cleanups.push(() => nodes.stop());
  const rounds = [];
  for (const megabytes of options.megabytes) {
    for (let round = 1; round <= options.rounds; round += 1) {
      const result = { megabytes, round, ...(await measure(nodes, megabytes * megabyte, options)) };
      rounds.push(result);
      say(describe(result));
    }
  }
  report(rounds, options);
}

async function measure(nodes, bytes, { via, intervalMs }) {
  const leader = await nodes.settled();
  const elections = countElections(nodes);
  const port = nodes.ports[(via === 'leader' ? leader - 1 : leader) % nodes.ports.length];
  const others = nodes.ports.map(
    (small, i) => new SmallClient(small, `small:${Date.now()}:${i}`, intervalMs),
  );
  const client = new LargeClient(port);
  const phase = async (command) => {
    await pause(200);
    for (const other of others) other.takeLongestMs();
    const begun = performance.now();
    const failure = await command().then(
      () => null,
      (error) => error.message,
    );
    const tookMs = performance.now() - begun;
    await pause(aftermathMs);
    const delayMs = Math.max(...others.map((other) => other.takeLongestMs()));
    return { tookMs, delayMs, failure };
  };
  const set = await phase(() => client.set(key, bytes));
  const get = await phase(() => client.get(key));
  await client.delete(key).catch(() => undefined);
  client.close();
  await Promise.all(others.map((other) => other.finish(30_000)));
  nodes.onLine(() => undefined);
  const faults = others.flatMap((other) => other.faults);
  for (const [name, { failure }] of Object.entries({ SET: set, GET: get })) {
    if (failure !== null) faults.push(`${name}: ${failure}`);
  }
  return { set, get, elections: elections.count, faults };
}

function countElections(nodes) {
  const seen = { count: 0 };
  nodes.onLine((_, line) => {
    if (line.includes('"election"') && line.includes('"pre":false')) seen.count += 1;
  });
  return seen;
}

function report(rounds, { megabytes, via, intervalMs, aimMs, json }) {
  say(`\nLongest delay of an INCR, one every ${intervalMs} ms through each node, while a client`);
  say(`writes and reads a large value through a ${via}; medians in ms (in brackets: the longest).`);
  const rows = megabytes.map((size) => {
    const own = rounds.filter((round) => round.megabytes === size);
    const cell = (command, figure) => {
      const values = own.map((round) => round[command][figure]);
      return `${median(values).toFixed(0)} (${Math.max(...values).toFixed(0)})`;
    };
    return [
      `${size} MB`,
      ...['set', 'get'].flatMap((command) => [cell(command, 'delayMs'), cell(command, 'tookMs')]),
      String(own.reduce((sum, round) => sum + round.elections, 0)),
    ];
  });
  const head = [
    '',
    'delay by SET',
    'the SET itself',
    'delay by GET',
    'the GET itself',
    'elections',
  ];
  say(renderTable([head, ...rows]));
  if (json !== null) {
    const content = { environment: describeEnvironment(), rounds };
    writeFileSync(json, `${JSON.stringify(content, null, 2)}\n`);
  }
  const longestMs = Math.max(...rounds.flatMap(({ set, get }) => [set.delayMs, get.delayMs]));
  const faults = rounds.flatMap((round) => round.faults);
  const elections = rounds.reduce((sum, round) => sum + round.elections, 0);
  const good = longestMs <= aimMs && faults.length === 0 && elections === 0;
  say(
    `longest_ms=${longestMs.toFixed(0)} aim_ms=${aimMs} elections=${elections} faults=${faults.length} ${good ? 'met' : 'MISSED'}`,
  );
  if (!good) process.exitCode = 1;
}

function describe({ megabytes, round, set, get, elections, faults }) {
  const text = ({ tookMs, delayMs }) => `${tookMs.toFixed(0)} ms, others ${delayMs.toFixed(0)} ms`;
  const problems = [
    ...(elections > 0 ? [`${elections} elections`] : []),
    ...[...new Set(faults)].slice(0, 3),
  ];
  return `${megabytes} MB, round ${round}: SET ${text(set)}; GET ${text(get)}  ${problems.join(', ')}`;
}

function say(text) {
  process.stdout.write(`${text}\n`);
}

function pause(milliseconds) {
  return new Promise((resume) => setTimeout(resume, milliseconds));
}

async function cleanUp() {
  while (cleanups.length > 0) await cleanups.pop()();
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) {
  process.on(signal, async () => {
    await cleanUp();
    process.exit(1);
  });
}

try {
  await main();
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
} finally {
  await cleanUp();
}
