import { parseArgs } from 'node:util';
import { KiwiCluster, secretFlag, sleep } from '@kiwi/test-cluster';
import { describeCounts, wholeNumber } from '../harness/command-line.ts';
import { allowedCauses, lagMs } from './causes.ts';
import { bullmq } from './kinds/bullmq.ts';
import { plain } from './kinds/plain.ts';
import { celery, rq, sidekiq } from './kinds/program.ts';
import type { QueueKind } from './queue-kind.ts';
import { QueueRun } from './queue-run.ts';
import type { QueueResult } from './queue-run.ts';

export const allKinds: readonly QueueKind[] = [plain, bullmq, sidekiq, celery, rq];

const allNames = allKinds.map(({ name }) => name).join(',');

export function parseSoakOptions(argv: readonly string[]): SoakOptions {
  const { values } = parseArgs({
    // `nx run kiwi-e2e:queues -- --kills=9` may pass on the separator.
    args: argv.filter((argument) => argument !== '--'),
    options: {
      queues: { type: 'string', default: allNames },
      kills: { type: 'string', default: '20' },
      'rolling-restarts': { type: 'string', default: '1' },
      shards: { type: 'string', default: '1' },
      keep: { type: 'boolean', default: false },
    },
  });
  return {
    kinds: [...new Set(values.queues.split(','))].map(kindNamed),
    kills: wholeNumber('kills', values.kills),
    rollingRestarts: wholeNumber('rolling-restarts', values['rolling-restarts']),
    shards: wholeNumber('shards', values.shards),
    keepsFiles: values.keep,
  };
}

function kindNamed(name: string): QueueKind {
  const kind = allKinds.find((one) => one.name === name);
  if (kind === undefined) throw new RangeError(`--queues takes some of ${allNames}, not "${name}"`);
  return kind;
}

export const pinnedDatabase = 1;
/** Otherwise every restart would replay all the scripts since the soak began. */
const checkpointFlag = '--checkpoint-log-bytes=262144';
/** A node returns at any time up to this, so before or after the others have given up on it. */
const downMaxMs = 2000;
/** A node replays its log when it starts, which takes long on a busy machine. */
const timeoutMs = 180_000;

interface SoakOptions {
  readonly kinds: readonly QueueKind[];
  readonly kills: number;
  /** How often all nodes are restarted with SIGTERM, before the kills. */
  readonly rollingRestarts: number;
  /** With more than one, the queues are in a pinned database. */
  readonly shards: number;
  /** Whether the files stay even if the soak passes. */
  readonly keepsFiles: boolean;
}

/**
 * Runs job queues side by side on three nodes, restarts them, and kills leaders and followers in
 * turn. Resolves with whether a kill explains every missing job and every worker that has ended.
 */
export async function soakQueues(
  { kinds, kills, rollingRestarts, shards, keepsFiles }: SoakOptions,
  print: (line: string) => void,
): Promise<boolean> {
  const flags = [`--shards=${shards}`, secretFlag, `--cluster-pinned-databases=${pinnedDatabase}`];
  const cluster = await KiwiCluster.prepared(3, [checkpointFlag, ...(shards > 1 ? flags : [])]);
  const runs = kinds.map((kind) => new QueueRun(kind, cluster, shards > 1 ? pinnedDatabase : 0));
  // An exit cannot wait, but each of these calls sends its signals at once.
  const killAll = (): void => void [cluster.kill(), ...runs.map((run) => run.stop())];
  process.once('exit', killAll);
  let hasPassed = false;
  try {
    await cluster.launch();
    for (const run of runs) await run.start();
    await Promise.all(runs.map((run) => run.working()));
    for (let number = 1; number <= rollingRestarts; number++) {
      await restartAll(cluster, runs);
      print(`rolling restart ${number}`);
    }
    for (let number = 1; number <= kills; number++) print(await killOne(number, cluster, runs));
    hasPassed = await finishQueues(runs, print);
    return hasPassed;
  } finally {
    await Promise.all(runs.map((run) => run.stop()));
    if (hasPassed && !keepsFiles) await cluster.destroy();
    else print(`The data and the output of all programs are in ${await cluster.keepFiles()}`);
    process.off('exit', killAll);
  }
}

/** Stops and starts one node after the other, each when all queues work at all nodes. */
async function restartAll(cluster: KiwiCluster, runs: readonly QueueRun[]): Promise<void> {
  for (const [index, node] of cluster.nodes.entries()) {
    await sleep(lagMs * Math.random());
    for (const run of runs) run.noteStop(index + 1);
    const status = await node.stop();
    if (status !== 0) throw new Error(`node ${index + 1} ended with status ${status} at SIGTERM`);
    node.launch();
    await node.ready(timeoutMs);
    await Promise.all(runs.map((run) => run.working()));
  }
}

/** Kills a node, starts it again, and waits until all queues work at all nodes. */
async function killOne(
  number: number,
  cluster: KiwiCluster,
  runs: readonly QueueRun[],
): Promise<string> {
  await sleep(lagMs * (1 + Math.random()));
  // With shards, this is the leader of shard 0, which has the pinned databases.
  const leader = await cluster.leader(timeoutMs);
  const followers = cluster.nodes.filter((node) => node !== leader);
  const victim = number % 2 === 1 ? leader : (followers[(number / 2) % 2] ?? leader);
  const node = cluster.nodes.indexOf(victim) + 1;

  const killed = victim.kill();
  for (const run of runs) run.noteKill(number, node);
  await killed;
  await sleep(Math.random() * downMaxMs);
  victim.launch();
  await victim.ready(timeoutMs);
  await Promise.all(runs.map((run) => run.working()));
  return `kill ${number}: node ${node}, ${victim === leader ? 'the leader' : 'a follower'}`;
}

/** Resolves with whether a kill explains every missing job and every worker that has ended. */
export async function finishQueues(
  runs: readonly QueueRun[],
  print: (line: string) => void,
): Promise<boolean> {
  const results = await Promise.all(runs.map((run) => run.finish()));
  for (const { kind, missing } of results) {
    for (const job of missing) print(`${kind.name} ${job.name} ${job.cause}: ${job.reason}`);
  }
  for (const result of results) print(summaryOf(result));
  return results.every((result) => faultsOf(result) === 0);
}

/** Where nothing retries, a job that runs twice went to two workers. */
function faultsOf({ kind, missing, repeated, exitsWithoutKill }: QueueResult): number {
  const unexcused = missing.filter(({ cause }) => !allowedCauses.includes(cause));
  return unexcused.length + exitsWithoutKill + (kind.retries ? 0 : repeated);
}

function summaryOf(result: QueueResult): string {
  const { kind, missing, ...counts } = result;
  const byCause = allowedCauses.map((allowed) => {
    return [allowed, missing.filter(({ cause }) => cause === allowed).length] as const;
  });
  const all = { ...counts, ...Object.fromEntries(byCause), faults: faultsOf(result) };
  return `${kind.name}: ${describeCounts(all)}`;
}
