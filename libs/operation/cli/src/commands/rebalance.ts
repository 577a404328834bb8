import { setTimeout as pause } from 'node:timers/promises';
import { CliError, UnreachableError } from '../cli-error.ts';
import { AdminClient } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import type { Output, Print } from '../output.ts';
import { findShards } from '../shards/shard-layout.ts';
import type { ShardMove } from '../shards/shard-layout.ts';

const stepTimeoutMs = 30_000;
const retryMs = 200;
/** A wait is worth a line after this time. */
const quietMs = 5_000;

/** The answer of `POST /cluster/rebalance`. */
type Progress =
  | { readonly state: 'balanced' }
  | { readonly state: 'waiting'; readonly shard: number; readonly reason: string }
  | {
      readonly state: 'progressed';
      readonly shard: number;
      readonly step: string;
      readonly machine: number;
      readonly from: number | null;
    };

/** Moves members of shards, one at a time, until each machine has its share. */
export async function rebalance(
  target: Target,
  isDryRun: boolean,
  print: Print,
  stderr: Output,
): Promise<void> {
  const cluster = await findShards(target);
  if (cluster === null) {
    throw new CliError('This cluster has one shard, so every member has all data already.');
  }
  const moves = isDryRun ? cluster.layout.moves : await takeSteps(target, stderr);
  print({ moves }, () => {
    if (isDryRun) return moves.map(describe).join('\n') || 'Nothing would move.';
    const emptied = cluster.layout.machines.filter(({ is_leaving }) => is_leaving);
    const lines = emptied.map(({ id }) => `Machine ${id} was removed. You can stop it now.`);
    return ['The cluster is balanced.', ...lines].join('\n');
  });
}

/** Rebalances until nothing is left to move. */
export async function takeSteps(target: Target, log: Output): Promise<ShardMove[]> {
  const client = new AdminClient(target, stepTimeoutMs);
  const moves: ShardMove[] = [];
  let progressedMs = performance.now();
  let lastLine = '';
  for (;;) {
    const progress = await nextStep(client);
    if (progress.state === 'balanced') return moves;
    if (progress.state === 'waiting') {
      const line = `Shard ${progress.shard} waits: ${progress.reason}\n`;
      if (line !== lastLine && performance.now() - progressedMs > quietMs)
        log.write((lastLine = line));
      await pause(retryMs);
      continue;
    }
    progressedMs = performance.now();
    if (progress.step !== 'promote') continue;
    const move = { shard: progress.shard, from: progress.from, to: progress.machine };
    moves.push(move);
    log.write(`${describe(move)}\n`);
  }
}

/** A process ends its HTTP connections when its own shard has moved away. */
async function nextStep(client: AdminClient): Promise<Progress> {
  for (let waitedMs = 0; ; waitedMs += retryMs) {
    try {
      return await client.post<Progress>('/cluster/rebalance', {});
    } catch (error) {
      if (!(error instanceof UnreachableError) || waitedMs >= quietMs) throw error;
      await pause(retryMs);
    }
  }
}

function describe({ shard, from, to }: ShardMove): string {
  return `Shard ${shard}: ${from === null ? 'a new copy on' : `from machine ${from} to`} machine ${to}`;
}
