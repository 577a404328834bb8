// What a job of BullMQ costs the server: npm run bench -- bullmq.
import { join } from 'node:path';
import { newestRedis } from '../common/environment.mjs';
import { processorSeconds } from '../common/processor-time.mjs';
import { renderTable } from '../common/report.mjs';
import { startOneNode, startRedis } from '../common/servers.mjs';
import { median } from '../common/statistics.mjs';
import { runProgram, say } from '../common/program.mjs';
import { Jobs } from './jobs.mjs';

const definition = {
  command: 'bench -- bullmq',
  summary:
    'Starts a node, and measures its processor time while BullMQ adds and completes jobs.\n' +
    'Compares that with the newest redis-server on the PATH, with appendfsync always.',
  numbers: {
    concurrency: [10, 1, 1000, 'producers, and jobs that the worker takes at once'],
    jobs: [4000, 100, 1_000_000, 'jobs in each of the last two phases'],
    rounds: [3, 1, 100, 'starts of each server'],
  },
  paths: { against: 'another checkout, which is built, to compare with' },
};
const earlyJobs = 400;

await runProgram(definition, async ({ options, directory, cleanup }) => {
  if (options.nodeFlags.length > 0) throw new Error('This benchmark takes no flags for the node.');
  const { against, jobs, rounds } = options;
  const redis = newestRedis();
  const subjects = [
    { title: 'Kiwi', start: (folder) => startOneNode(folder) },
    ...(against ? [{ title: against, start: (folder) => startOneNode(folder, 1, against) }] : []),
    { title: `Redis ${redis.version}`, start: (folder) => startRedis(folder, redis.program) },
  ].map((subject, i) => ({ ...subject, folder: join(directory, `${i}`), runs: [] }));
  const phases = [1, earlyJobs - 1, jobs, jobs];
  for (let round = 0; round < rounds; round++) {
    // The order alternates, so that a drift meets all alike.
    for (const { start, folder, runs } of round % 2 === 0 ? subjects : subjects.toReversed()) {
      const server = await start(join(folder, `${round}`));
      cleanup(server.stop);
      runs.push(await measure(server, phases, options.concurrency));
      await server.stop();
    }
  }
  const figures = {
    'Start of the server': ([start]) => start,
    'First job': ([, first]) => first,
    [`Per job, first ${earlyJobs}`]: ([, first, early]) => (first + early) / earlyJobs,
    [`Per job, next ${jobs}`]: (run) => run[3] / jobs,
    [`Per job, last ${jobs}`]: (run) => run[4] / jobs,
  };
  const rows = Object.entries(figures).map(([name, figure]) => {
    const [own, ...others] = subjects.map(({ runs }) => runs.map(figure));
    const ratioTo = (other) => median(own.map((ms, round) => ms / other[round])).toFixed(2);
    return [name, timeOf(own), ...others.map((other) => `${timeOf(other)} (${ratioTo(other)})`)];
  });
  say(`Milliseconds of the server's processor time, medians of ${rounds} rounds.`);
  say("In parentheses: Kiwi's time divided by this one, within each round.\n");
  say(renderTable([['', ...subjects.map(({ title }) => title)], ...rows]));
});

/** The milliseconds of processor time for the start, and for each phase with its number of jobs. */
async function measure(server, phases, concurrency) {
  await server.ready();
  const [port] = await server.targets[server.name]();
  const marks = [processorSeconds([{ port }])];
  const jobs = new Jobs(port, concurrency);
  try {
    for (const count of phases) {
      await jobs.run(count);
      marks.push(processorSeconds([{ port }]));
    }
  } finally {
    await jobs.close();
  }
  return marks.map((seconds, i) => 1000 * (seconds - (marks[i - 1] ?? 0)));
}

function timeOf(times) {
  const ms = median(times);
  return ms.toFixed(ms < 10 ? 3 : 0);
}
