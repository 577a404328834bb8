import { SeededRandom } from '@kiwi/kernel/testing';
import { KiwiCluster, secretFlag, sleep, waitUntil } from '@kiwi/test-cluster';
import type { KiwiProcess } from '@kiwi/test-cluster';
import { verifyCluster } from '../crash/verify-cluster.ts';
import { GroupPool } from '../crash/workload/group-pool.ts';
import { Writer } from '../crash/workload/writer.ts';
import { launchMachine, layoutOf, operate } from './machines.ts';

const patienceMs = 120_000;

export interface RebalanceOptions {
  readonly shards: number;
  /** How many machines join the first three. */
  readonly added: number;
  readonly seed: number;
}

export interface RebalanceResult {
  readonly acknowledged: number;
  readonly kills: number;
  /** Transactions that did not run, because their member left between WATCH and EXEC. */
  readonly lostWatches: number;
  /** Errors and broken connections that clients saw. */
  readonly errors: readonly string[];
  readonly lost: readonly string[];
  readonly divergent: readonly string[];
}

/**
 * Grows a cluster of three machines and shrinks it again, under writes of all types. The clients
 * use the machines 1 and 4, while the others are killed in turn.
 */
export async function rebalanceTest(
  { shards, added, seed }: RebalanceOptions,
  say: (line: string) => void,
): Promise<RebalanceResult> {
  const dice = new SeededRandom(seed);
  const flags = [
    ...[`--shards=${shards}`, secretFlag, '--server-request-timeout-ms=25000'],
    // New members get a checkpoint instead of the whole log.
    ...['--checkpoint-log-bytes=262144', '--checkpoint-trailing-bytes=262144'],
  ];
  const cluster = await KiwiCluster.start(3, flags);
  const first = cluster.node(0);
  const machines = [...cluster.nodes];
  const [errors, lost]: [string[], string[]] = [[], []];
  const pool = new GroupPool(12, true);
  const writers: Writer[] = [];
  try {
    for (let id = 4; id < 4 + added; id++) {
      const machine = await launchMachine(cluster, id, [...flags, '--cluster-join=']);
      machines.push(machine);
      await waitUntil('the new machine listens', () => machine.status(), patienceMs);
      say(await operate(first, 'add', `127.0.0.1:${machine.port}`));
      await machine.ready(patienceMs);
    }
    const victims = machines.filter((_, i) => i !== 0 && i !== 3);
    const ports = machines.flatMap((one) => (victims.includes(one) ? [] : one.ports));
    let lostWatches = 0;
    const context = {
      ports,
      pool,
      fault: (text: string) => lost.push(text),
      refused: (line: string) => errors.push(line),
      watchLost: () => lostWatches++,
    };
    for (let i = 0; i < 5; i++) writers.push(new Writer(context, dice.fork()));

    let kills = await rebalanceWhileKilling(first, dice.shuffled(victims), say);
    for (let id = 4; id < 4 + added; id++) say(await operate(first, 'remove', String(id)));
    kills += await rebalanceWhileKilling(first, dice.shuffled(victims), say);

    await Promise.all(writers.map((writer) => writer.stop()));
    const groups = pool.all.map(({ group }) => group);
    for (const { prefix, unknown } of groups)
      if (unknown > 0) errors.push(`${prefix} has ${unknown} unknown outcomes`);
    await Promise.all(machines.slice(3).map((machine) => machine.stop()));
    const verdict = await verifyCluster(cluster, { pool, queues: [] });
    const acknowledged = groups.reduce((sum, group) => sum + group.acknowledged, 0);
    for (const { output } of machines)
      errors.push(...(output.match(/^kiwi: .*|^\w*Error: .*/gm) ?? []));
    return {
      acknowledged,
      kills,
      lostWatches,
      errors,
      lost: [...lost, ...verdict.lost],
      divergent: verdict.divergent,
    };
  } finally {
    await Promise.all([...writers.map((one) => one.abort()), ...machines.map((one) => one.kill())]);
    await cluster.destroy();
  }
}

/** Returns the number of kills. One machine is down at a time, so every majority stays. */
async function rebalanceWhileKilling(
  operator: KiwiProcess,
  victims: readonly KiwiProcess[],
  say: (line: string) => void,
): Promise<number> {
  let isOver = false;
  let kills = 0;
  const isHealthy = async () =>
    (await layoutOf(operator)).shards.every(({ members }) =>
      members.every(({ health }) => health === 'steady'),
    );
  const placement = async () =>
    (await layoutOf(operator)).shards
      .map(({ members }) => members.map(({ machine }) => machine))
      .join(';');
  const before = await placement();
  const killing = async () => {
    // A fixed delay could outlast a quick rebalance.
    await waitUntil(
      'a shard begins to move',
      async () => (await placement()) !== before,
      patienceMs,
    );
    do {
      const victim = victims[kills++ % victims.length] as KiwiProcess;
      await victim.kill();
      victim.launch();
      await waitUntil('the machine listens', () => victim.status(), patienceMs);
      await waitUntil('all members are healthy', isHealthy, patienceMs);
      await sleep(1_500);
    } while (!isOver);
  };
  const rebalancing = operate(operator, 'rebalance').finally(() => (isOver = true));
  const [output] = await Promise.all([rebalancing, killing()]);
  say(output + (await operate(operator, 'members')));
  return kills;
}
