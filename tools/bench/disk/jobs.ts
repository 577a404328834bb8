// A sorted set of scheduled jobs, which is used as Sidekiq uses its own.
import { at, times } from '../../common/lists.ts';
import { listOf, withClient } from '../common/client.ts';
import { after, fill, repeating } from '../common/command-load.ts';
import { frame, valueOf } from '../common/commands.ts';
import { grouped } from '../common/program.ts';
import type { Server } from '../common/server.ts';
import { settle, takeTurns } from '../common/turns.ts';
import { peakDuring } from './peak.ts';
import { mergesPatienceMs } from './trial.ts';
import type { Trial } from './trial.ts';

const key = 'schedule';
/** Jobs per ZADD and per script. Kvrocks syncs each command, so single jobs would take hours. */
const batch = 200;
/** The delays of a minute up to a day, in seconds. A thousand jobs arrive per second. */
const delays = [60, 300, 3_600, 86_400];
const beginning = 1_800_000_000;
/** Kvrocks drains for this long at most. It gets slower as its tombstones pile up. */
const kvrocksDrainSeconds = 30;

const takeDue = `
local due = redis.call('ZRANGE', KEYS[1], '-inf', ARGV[1], 'BYSCORE', 'LIMIT', 0, ARGV[2])
if #due > 0 then redis.call('ZREM', KEYS[1], unpack(due)) end
return due`;
const takeArguments = (count: number) => [takeDue, '1', key, `${2 * beginning}`, `${count}`];

const timeOf = (n: number) => beginning + n / 1000 + at(delays, n % delays.length);
const jobOf = (n: number) =>
  `{"retry":true,"queue":"default","class":"ReminderJob","jid":"${valueOf(n, 24)}",` +
  `"created_at":${(beginning + n / 1000).toFixed(3)},"args":[${n}]}`;
const numberIn = (job: string) => Number(job.slice(job.lastIndexOf('[') + 1, -2));

export async function measureJobs(trial: Trial) {
  const { node, options } = trial;
  const count = batch * Math.ceil((options.jobs * options.scale) / batch);
  const peak = await peakDuring(node, async () => {
    await compare(trial, `jobs per second into a schedule of ${grouped(count)}`, (server) =>
      schedule(server, count),
    );
    await measureSingleJobs(trial, count);
    await compare(trial, 'jobs per second out of it', (server) =>
      drain(server, count, server === node ? () => false : after(kvrocksDrainSeconds)),
    );
  });
  trial.reportMemory('most memory with the schedule', peak);
}

async function compare(trial: Trial, name: string, rateOf: (server: Server) => Promise<number>) {
  const runs = [];
  for (const server of trial.stores) {
    runs.push([{ rate: await rateOf(server) }]);
    await settle([server], mergesPatienceMs);
  }
  report(trial, name, runs);
}

function report(trial: Trial, name: string, [own = [], kvrocks]: { rate: number }[][]) {
  if (kvrocks) trial.reportRates(name, own, 'in Kvrocks', kvrocks, 1);
  else trial.card.add([name, grouped(at(own, 0).rate)]);
}

async function schedule({ port }: Server, count: number) {
  const framesOf = (command: number) => {
    const args = ['ZADD', key];
    for (let n = command * batch; n < (command + 1) * batch; n++)
      args.push(`${timeOf(n)}`, jobOf(n));
    return [frame(...args)];
  };
  return batch * (await fill({ port, to: count / batch, framesOf })).rate;
}

/** Fifty clients each add a job at any time of the schedule, and take the first one. */
async function measureSingleJobs(trial: Trial, count: number) {
  const loads = trial.stores.map((server) => {
    let n = count;
    const commandsOf = repeating(() => [
      frame('ZADD', key, `${timeOf(Math.floor(Math.random() * count))}`, jobOf(n++)),
      frame('EVAL', ...takeArguments(1)),
    ]);
    return { server, commandsOf, clients: 50, depth: 1 };
  });
  report(trial, 'commands per second for single jobs', await takeTurns(loads, trial.options));
}

/** Checks that the jobs come whole and in order, and that none is lost. Returns their rate. */
function drain({ port }: Server, count: number, isOver: () => boolean) {
  return withClient(port, async (client) => {
    const size = await client.zcard(key);
    const beginMs = performance.now();
    let taken = 0;
    let lastTime = 0;
    const check = (job: string) => {
      const n = numberIn(job);
      // The single jobs have random times.
      if (job !== jobOf(n) || (n < count && timeOf(n) < lastTime)) {
        throw new Error(`Job ${n} is wrong or out of order on port ${port}.`);
      }
      if (n < count) lastTime = timeOf(n);
      taken++;
    };
    // The replies of one connection keep their order, so several commands can be in flight.
    const take = async () => {
      while (!isOver()) {
        const jobs = listOf(await client.call('EVAL', ...takeArguments(batch))).map(String);
        if (jobs.length === 0) return;
        jobs.forEach(check);
      }
    };
    await Promise.all(times(4, take));
    const left = await client.zcard(key);
    if (taken + left !== size) throw new Error(`Jobs are lost on port ${port}.`);
    return (1000 * taken) / (performance.now() - beginMs);
  });
}
