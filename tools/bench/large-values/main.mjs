// Measures how long large values delay all other clients: npm run bench -- large-values.
import { pause, runProgram, say } from '../common/program.mjs';
import { renderTable } from '../common/report.mjs';
import { median } from '../common/statistics.mjs';
import { Nodes } from '../failover/nodes.mjs';
import { LargeClient } from './large-client.mjs';
import { SmallClient } from './small-client.mjs';

const megabyte = 1_000_000;
const key = 'large';
/** Includes later effects of a command, such as a checkpoint or garbage collection. */
const aftermathMs = 500;

const definition = {
  command: 'bench -- large-values',
  summary:
    'One client writes and reads a large value on three nodes. Meanwhile, other clients increment\n' +
    'counters through all three at fixed intervals. Measures how long these are delayed.',
  numbers: {
    rounds: [3, 1, 1000, 'per size; the table shows the median of the longest delays'],
    'interval-ms': [10, 1, 10_000, 'time between two increments through each node'],
    'aim-ms': [2000, 1, 600_000, 'exit with 1 when an increment takes longer than this'],
  },
  lists: { megabytes: [['1', '20', '100', '500'], 'sizes of the values'] },
  switches: { follower: 'send the large values to a follower instead of the leader' },
};

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const nodes = await Nodes.start(directory, options.nodeFlags);
  cleanup(() => nodes.stop());
  const rounds = [];
  for (const megabytes of options.megabytes) {
    for (let round = 1; round <= options.rounds; round += 1) {
      const result = { megabytes, round, ...(await measure(nodes, megabytes * megabyte, options)) };
      rounds.push(result);
      say(describe(result));
    }
  }
  report(rounds, options);
});

async function measure(nodes, bytes, { follower, 'interval-ms': intervalMs }) {
  const leader = await nodes.settled();
  const elections = countElections(nodes);
  const port = nodes.ports[(follower ? leader : leader - 1) % nodes.ports.length];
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

function report(rounds, { megabytes, follower, 'interval-ms': intervalMs, 'aim-ms': aimMs }) {
  const via = follower ? 'follower' : 'leader';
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
