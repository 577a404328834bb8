import { megabytes, pause, seconds } from '../common/program.ts';
import { atMost } from '../common/scorecard.ts';
import { timedRestart } from '../common/timed-restart.ts';
import { settle } from '../common/turns.ts';

const shareAfterDeleting = 0.25;
const shareAfterBurst = 1.3;
const deletionWaitMs = 60_000;

export const measurements = ['memory', 'restart', 'delete'];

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

  const isBurst = row.name === 'burst';
  // This Kiwi comes last, so the others get at least as much time to settle.
  if (isBurst) for (const { port } of servers.toReversed()) await dataset.pipe(port);
  else await Promise.all(servers.map(({ port }) => dataset.fill(port)));
  await settle(servers);

  if (wants('memory', 'delete')) await pause(options['idle-seconds'] * 1000);
  const filled = beyondEmpty('now');
  if (wants('memory')) {
    card.compare('memory beyond the empty process', filled, megabytes, (own) =>
      atMost(own, isBurst ? shareAfterBurst : 1),
    );
    card.compare('  at its peak', beyondEmpty('highest'), megabytes);
  }
  if (wants('restart')) await compareRestarts(row);
  for (const { port } of servers) await dataset.verify(port);
  if (wants('delete')) await compareDeletion(row, filled, () => beyondEmpty('now'));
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
  // The smaller size counts, so that garbage of a restart does not flatter the share.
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
