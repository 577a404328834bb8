// Measures what a long backup costs a new leader: npm run bench -- backup.
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { AgedTarget, MockStore } from '@kiwi/backup/testing';
import type { OptionsOf } from '../common/options.ts';
import { freePort } from '../common/ports.ts';
import { pause, runProgram, say } from '../common/program.ts';
import type { Cleanup } from '../common/program.ts';
import { request } from '../common/request.ts';
import { Server } from '../common/server.ts';
import { inTurn } from '../common/statistics.ts';
import { medianOf } from '../common/turns.ts';
import { agedNode, credentials, kiwi } from './aged-node.ts';
import { Pinger } from './pinger.ts';

const mib = 1024 * 1024;
const aims = { moreMib: 20, pauseMs: 50 };
const container = `--import=data:text/javascript,process.constrainedMemory=()=>${512 * mib}`;

const definition = {
  command: 'bench -- backup',
  summary:
    'Starts a node of 512 MiB beside an empty backup and beside a long one, in a mock of S3 that\n' +
    'pages. It writes, runs "kiwi backup" several times, and then restores. It exits with 1 if the\n' +
    `history costs over ${aims.moreMib} MiB, or adds over ${aims.pauseMs} ms to the longest PING.`,
  numbers: {
    days: [365, 1, 3650, 'the history, with a log file for every five seconds'],
    'keep-days': [0, 0, 36_500, 'backup.keep_days'],
    checkpoints: [10, 2, 10_000, 'runs of "kiwi backup", each with the work of an hourly check'],
    rounds: [3, 1, 100, 'starts beside each backup'],
  },
} as const;

type Result = Awaited<ReturnType<typeof measure>>;

await runProgram(definition, async ({ options, directory, cleanup }) => {
  const store = await MockStore.start();
  cleanup(() => store.stop());
  const hours = options.days * 24;
  const node = await agedNode(store, directory, hours);
  const empty = { hours: 0, rounds: new Array<Result>() };
  const long = { hours, rounds: new Array<Result>() };
  for (let round = 1; round <= options.rounds; round++) {
    for (const one of inTurn(round, [empty, long])) {
      const place = join(directory, `${round}-${one.hours}`);
      cpSync(node.directory, join(place, 'data'), { recursive: true });
      const { clusterId } = node;
      store.history = new AgedTarget({ clusterId, hours: one.hours, endMs: Date.now() });
      const result = await measure(store, place, options, cleanup);
      one.rounds.push(result);
      say(`round ${round}, ${one.hours / 24} days: ${describe(result)}`);
    }
  }
  const more = (name: keyof Result) => medianOf(long.rounds, name) - medianOf(empty.rounds, name);
  const moreMib = more('peakMib');
  const moreMs = Math.max(more('startPauseMs'), more('pauseMs'));
  say(`The history adds ${moreMib.toFixed(1)} MiB and ${moreMs.toFixed(1)} ms (medians).`);
  if (moreMib > aims.moreMib || moreMs > aims.pauseMs) process.exitCode = 1;
});

async function measure(
  store: MockStore,
  place: string,
  options: OptionsOf<typeof definition>,
  cleanup: Cleanup,
) {
  const port = await freePort();
  const flags = [
    '--backup-target=s3://bucket',
    `--backup-endpoint=${store.endpoint}`,
    `--backup-keep-days=${options['keep-days']}`,
    ...options.nodeFlags,
  ];
  const variables = { ...credentials, NODE_OPTIONS: container };
  const server = Server.kiwi(port, place, flags, { variables });
  cleanup(() => server.kill());
  store.requests.length = 0;
  await server.start();
  // A node that has just started pauses beside any backup, which would hide shorter pauses.
  let pinger = new Pinger(port);
  let startPauseMs = 0;
  for (let i = 0; i < options.checkpoints; i++) {
    await request(port, ['SET', `key:${i}`, 'value']);
    await kiwi('backup', `--address=127.0.0.1:${port}`);
    if (i === 0) {
      startPauseMs = await pinger.stop();
      pinger = new Pinger(port);
    }
    await pause(100);
  }
  const pauseMs = await pinger.stop();
  const peakMib = server.memory().highest / mib;
  await server.stop();
  const requests = store.requests.splice(0).length;
  const target = ['s3://bucket', `--endpoint=${store.endpoint}`];
  const output = await kiwi('restore', ...target, `--data-dir=${join(place, 'restored')}`);
  // The start has written one more key.
  if (!output.includes(`Restored ${options.checkpoints + 1} keys`)) throw new Error(output);
  return { peakMib, startPauseMs, pauseMs, requests, restoreRequests: store.requests.length };
}

function describe({ peakMib, startPauseMs, pauseMs, requests, restoreRequests }: Result) {
  return (
    `peak ${peakMib.toFixed(1)} MiB, longest PING ${startPauseMs.toFixed(0)} ms at the start ` +
    `and ${pauseMs.toFixed(0)} ms later, ` +
    `${requests} requests, and ${restoreRequests} for the restore`
  );
}
