// What waiting clients cost: npm run bench -- waiters.
import { join } from 'node:path';
import { at } from '../../common/lists.ts';
import { Connection } from '../common/connection.ts';
import { Deployment } from '../common/deployment.ts';
import { grouped, pause, runProgram, say } from '../common/program.ts';
import { renderTable } from '../common/report.ts';
import { encode } from '../common/request.ts';
import { Crowd } from './crowd.ts';
import { kinds } from './kinds.ts';
import type { Kind } from './kinds.ts';

const definition = {
  command: 'bench -- waiters',
  summary:
    'Lets clients wait for one key with a time-out of two seconds, again and again. It measures\n' +
    'the CPU time of Kiwi and Redis while nothing happens, for a change of the key that gives the\n' +
    'waiters nothing, and for a command that serves one of them.',
  numbers: {
    waiters: [2_000, 10, 9_000, 'the larger crowd; the smaller one is a tenth of it'],
    seconds: [1, 0.1, 600, 'how long the idle waiters are measured'],
    requests: [200, 1, 1_000_000, 'commands for each other figure'],
    nodes: [1, 1, 5, 'Kiwi nodes, among which the waiters are spread'],
  },
  lists: { kinds: [Object.keys(kinds), 'the blocking commands'] },
} as const;
/** The server has taken the first waits of a crowd by then. */
const settleMs = 300;

interface Lengths {
  seconds: number;
  requests: number;
  timeoutMs?: number;
}

let lastKey = 0;

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const kiwi = await Deployment.kiwi(join(directory, 'kiwi'), options.nodes, options.nodeFlags);
  const redis = await Deployment.redis(join(directory, 'redis'));
  for (const deployment of [kiwi, redis]) {
    cleanup(() => deployment.kill());
    await deployment.start();
  }
  const counts = [Math.round(options.waiters / 10), options.waiters];
  const [few = '', many = ''] = counts.map(grouped);
  const heads = [`Idle, ${few}`, many, 'Change, alone', few, many, 'Serving, 1', few, many];
  const rows = [['Command', ...heads]];
  for (const [name, kind] of Object.entries(kinds)) {
    if (!options.kinds.includes(name)) continue;
    // Short time-outs bring Kiwi's code to the state that it has after a minute of long ones.
    const seconds = rows.length === 1 ? 5 : 0.5;
    await measure(kiwi, kind, 100, { seconds, requests: options.requests, timeoutMs: 1 });
    const own = await cellsOf(kiwi, kind, counts, options);
    const other = kind.isKiwiOnly ? null : await cellsOf(redis, kind, counts, options);
    rows.push([name, ...own.map((cell, i) => (other ? `${cell} (${other[i]})` : cell))]);
  }
  say('Idle waiters in % of a core, and commands in µs of CPU time. Redis is in parentheses.\n');
  say(renderTable(rows));
});

async function cellsOf(deployment: Deployment, kind: Kind, counts: number[], lengths: Lengths) {
  const alone = await measure(deployment, kind, 1, { ...lengths, seconds: 0 });
  const crowded = [];
  for (const count of counts) crowded.push(await measure(deployment, kind, count, lengths));
  const all = [alone, ...crowded];
  return [
    ...crowded.map(({ idleShare }) => (100 * idleShare).toFixed(1)),
    ...all.map(({ changeUs }) => grouped(changeUs)),
    ...all.map(({ serveUs }) => grouped(serveUs)),
  ];
}

/**
 * The figures of the commands include the time-outs that happen meanwhile.
 *
 * @param count with 1, the changes come before that waiter
 */
async function measure(
  deployment: Deployment,
  kind: Kind,
  count: number,
  { seconds, requests, timeoutMs = 2_000 }: Lengths,
) {
  const key = `key${++lastKey}`;
  const { ports } = deployment;
  const connection = new Connection(at(ports, 0));
  const crowd = new Crowd(kind, key, timeoutMs);
  const send = (calls: string[]) =>
    connection.send(Buffer.concat(calls.map((call) => encode(call.split(' ')))), calls.length);
  const microsecondsOf = async (step: () => Promise<unknown>, times = requests) => {
    const before = deployment.processorSeconds();
    for (let i = 0; i < times; i++) await step();
    return (1e6 * (deployment.processorSeconds() - before)) / times;
  };
  try {
    for (const call of kind.setUp(key)) await send([call]);
    if (count > 1) await crowd.gather(ports, count).then(() => pause(settleMs));
    const beganMs = performance.now();
    const idleUs = await microsecondsOf(() => pause(1000 * seconds), 1);
    const idleShare = idleUs / 1000 / (performance.now() - beganMs);
    const changeUs = await microsecondsOf(() => send(kind.change(key)));
    if (count === 1) await crowd.gather(ports, count);
    const serveUs = await microsecondsOf(() =>
      Promise.all([crowd.nextServed(), send([kind.serve(key, crowd.served)])]),
    );
    return { idleShare, changeUs, serveUs };
  } finally {
    connection.close();
    crowd.leave();
    // Ending the waits must not count for the next figure.
    await deployment.rest({ quietMs: 100, quietStepMs: 50 });
  }
}
