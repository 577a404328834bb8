import { after } from '../common/command-load.mjs';
import { recordProfile } from '../common/profile.mjs';
import { atLeast, atMost, microseconds, milliseconds, ratio } from '../common/scorecard.mjs';
import { measure, medianOf, settle, takeTurns } from '../common/turns.mjs';
import { grouped, megabytes, pause, seconds } from '../common/program.mjs';
import { timedRestart } from '../common/timed-restart.mjs';

const clients = 50;
/** By measurement: the depth of its pipelines, and the least ratio of its rate to Redis's. */
const pipelines = { writes: [1, 0.8], pipelines: [16, 0.9] };
const shareAfterDeleting = 0.25;
const deletionWaitMs = 60_000;

export const measurements = ['memory', 'writes', 'pipelines', 'growth', 'restart', 'delete'];

/**
 * Fills empty servers with one data set, and takes the chosen measurements.
 *
 * @param row name, dataset, servers (this Kiwi first), an `empty` server of each kind, card (a
 *   `Comparison`) and options
 */
export async function measureRow(row) {
  const { dataset, servers, empty, card, options } = row;
  const wants = (...names) => names.some((name) => options.only.includes(name));
  const beyondEmpty = (which) =>
    servers.map((server, i) => server.memory()[which] - empty[i].memory().now);

  const tenth = wants('growth') ? dataset.scaled(0.1) : null;
  if (tenth !== null) await Promise.all(servers.map(({ port }) => tenth.fill(port)));
  const withTenth = tenth && (await runWrites(row, tenth, 16));
  await Promise.all(servers.map(({ port }) => dataset.fill(port, tenth)));
  await settle(servers);

  if (wants('memory', 'delete')) await pause(options['idle-seconds'] * 1000);
  const filled = beyondEmpty('now');
  if (wants('memory')) {
    card.compare('memory beyond the empty process', filled, megabytes, (own) => atMost(own, 1));
    card.compare('  at its peak', beyondEmpty('highest'), megabytes);
  }
  if (wants('writes')) await compareWrites(row, 'writes');
  if (wants('pipelines', 'growth')) {
    const runs = await compareWrites(row, 'pipelines');
    if (withTenth !== null) compareGrowth(card, withTenth, runs);
  }
  if (wants('memory') && wants('writes', 'pipelines', 'growth')) {
    card.compare('memory right after the writes', beyondEmpty('now'), megabytes);
  }
  if (wants('restart')) await compareRestarts(row);
  for (const { port } of servers) await dataset.verify(port);
  if (wants('delete')) await compareDeletion(row, filled, () => beyondEmpty('now'));
}

function runWrites({ servers, options }, { writes }, depth) {
  const loads = servers.map((server) => ({ server, commandsOf: writes, clients, depth }));
  return takeTurns(loads, options);
}

async function compareWrites(row, measurement) {
  const { name, dataset, servers, card, options } = row;
  const [depth, least] = pipelines[measurement];
  const runs = await runWrites(row, dataset, depth);
  const title = `writes per second, ${depth === 1 ? 'no pipeline' : `pipelines of ${depth}`}`;
  card.compareRuns(title, runs, 'rate', grouped, (own) => atLeast(own, least));
  card.compareRuns('  p99', runs, 'p99Ms', milliseconds, (own) => atMost(own, 2));
  card.compareRuns('  processor time per command', runs, 'microseconds', microseconds);
  if (options.profile) {
    // This is a run of its own, because the profiler slows the node down.
    const load = { server: servers[0], commandsOf: dataset.writes, clients, depth };
    await recordProfile(servers[0], `${name}-${measurement}`, () =>
      measure({ ...load, isOver: after(options.rounds * options.seconds) }),
    );
  }
  return runs;
}

function compareGrowth(card, withTenth, withAll) {
  const cost = (runs) => medianOf(runs, 'microseconds');
  card.compareRuns('  with a tenth of the keys', withTenth, 'microseconds', microseconds);
  const growths = withAll.map((runs, i) => cost(runs) / cost(withTenth[i]));
  card.compare('  growth with ten times the keys', growths, ratio, (_, own, redis) =>
    atMost(own, redis + 0.1),
  );
}

async function compareRestarts({ servers, card }) {
  const times = [];
  for (const server of servers) {
    await settle(servers);
    times.push(await timedRestart(server, 'kill'));
  }
  card.compare('restart after kill -9', times, seconds, (_, own, redis) =>
    atMost(own, redis + 1000, seconds),
  );
}

/** Only Kiwi has a target. It deletes last, so the others get at least as much time. */
async function compareDeletion({ dataset, servers, card }, filled, memory) {
  // The smaller size counts, so that garbage of the writes does not flatter the share.
  const before = memory().map((bytes, i) => Math.min(bytes, filled[i]));
  const shares = () => memory().map((bytes, i) => bytes / before[i]);
  for (const { port } of servers.toReversed()) await dataset.deleteNineOfTen(port);
  const beginMs = performance.now();
  const waitedMs = () => performance.now() - beginMs;
  while (shares()[0] > shareAfterDeleting && waitedMs() < deletionWaitMs) await pause(250);
  const left = shares();
  const percent = (share) => `${(100 * share).toFixed(0)} %`;
  card.add(
    [
      `memory ${(waitedMs() / 1000).toFixed(0)} s after deleting 9 keys of 10`,
      ...left.map(percent),
    ],
    atMost(left[0], shareAfterDeleting, percent),
  );
  for (const { port } of servers) await dataset.verify(port, { step: 10 });
}
