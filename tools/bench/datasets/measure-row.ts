import { at } from '../../common/lists.ts';
import type { Dataset } from '../common/dataset.ts';
import { megabytes, pause, seconds } from '../common/program.ts';
import { atMost } from '../common/scorecard.ts';
import type { Server } from '../common/server.ts';
import { timedRestart } from '../common/timed-restart.ts';
import { settle } from '../common/turns.ts';
import type { Comparison } from './comparison.ts';

const shareAfterDeleting = 0.25;
const shareAfterBurst = 1.3;
const deletionWaitMs = 60_000;

export const measurements = ['memory', 'restart', 'delete'];

interface Row {
  name: string;
  dataset: Dataset;
  /** This Kiwi comes first. */
  servers: Server[];
  /** An empty server of each kind. */
  empty: Server[];
  card: Comparison;
  options: { only: string[]; 'idle-seconds': number };
}

/** Fills empty servers with one data set, and takes the chosen measurements. */
export async function measureRow(row: Row) {
  const { dataset, servers, empty, card, options } = row;
  const wants = (...names: string[]) => names.some((name) => options.only.includes(name));
  const beyondEmpty = (which: 'now' | 'highest') =>
    servers.map((server, i) => server.memory()[which] - at(empty, i).memory().now);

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

async function compareRestarts({ servers, card }: Row) {
  const times = [];
  for (const server of servers) {
    await settle(servers);
    times.push(await timedRestart(server));
  }
  card.compare('restart after kill -9', times, seconds, (_, own, redis) =>
    atMost(own, redis + 1000, seconds),
  );
}

/** Only Kiwi has a target. It deletes last, so the others get at least as much time. */
async function compareDeletion(
  { dataset, servers, card }: Row,
  filled: number[],
  memory: () => number[],
) {
  // The smaller size counts, so that garbage of a restart does not flatter the share.
  const before = memory().map((bytes, i) => Math.min(bytes, at(filled, i)));
  const shares = () => memory().map((bytes, i) => bytes / at(before, i));
  for (const { port } of servers.toReversed()) await dataset.deleteNineOfTen(port);
  const beginMs = performance.now();
  const waitedMs = () => performance.now() - beginMs;
  while (at(shares(), 0) > shareAfterDeleting && waitedMs() < deletionWaitMs) await pause(250);
  const left = shares();
  const percent = (share: number) => `${(100 * share).toFixed(0)} %`;
  card.add(
    [
      `memory ${(waitedMs() / 1000).toFixed(0)} s after deleting 9 keys of 10`,
      ...left.map(percent),
    ],
    atMost(at(left, 0), shareAfterDeleting, percent),
  );
  for (const { port } of servers) await dataset.verify(port, { step: 10 });
}
