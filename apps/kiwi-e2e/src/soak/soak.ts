import { setMaxListeners } from 'node:events';
import { messageOf } from '@kiwi/kernel';
import { SeededRandom } from '@kiwi/kernel/testing';
import { KiwiCluster, secretFlag } from '@kiwi/test-cluster';
import { describeCounts } from '../harness/command-line.ts';
import { choicesOf, operationOf, plansOf } from './plans.ts';
import { Rounds } from './rounds/rounds.ts';
import { Nemesis } from './stage/nemesis.ts';
import type { Plan } from './stage/plan.ts';
import { pinnedDatabase, within } from './stage/stage.ts';
import type { Counts, Stage } from './stage/stage.ts';
import { allWorkloads } from './workloads/all-workloads.ts';

/**
 * Runs the workloads of a command line under its faults, during its operation. It rejects at the
 * first violation. Without `print`, the error has the story, whose timing no seed repeats.
 */
export async function soak(
  args: readonly string[],
  print?: Stage['print'],
  interrupt?: AbortSignal,
): Promise<Counts> {
  const { seed, plans } = plansOf(args);
  const story: string[] = [];
  const output = { counts: { seed }, print: print ?? ((line: string) => void story.push(line)) };
  try {
    for (const plan of plans) await run(plan, output, interrupt);
    return output.counts;
  } catch (cause) {
    const repeat = `To repeat the decisions: ${[...new Set([...args, `--seed=${seed}`])].join(' ')}`;
    throw new Error([...story, messageOf(cause), repeat].join('\n'), { cause });
  }
}

async function run(
  plan: Plan,
  { counts, print }: Pick<Stage, 'counts' | 'print'>,
  interrupt?: AbortSignal,
): Promise<void> {
  interrupt?.throwIfAborted();
  const { workloads, faults, during, nodes, shards, seed } = plan;
  print(describeCounts({ workloads, faults, during, nodes, shards, seed }));
  const flags = flagsOf(plan);
  const cluster = await KiwiCluster.prepared(nodes, flags, { 2: plan.secondNodeFlags });
  const over = new AbortController();
  const { signal } = over;
  setMaxListeners(0, signal);
  const { promise: failed, reject: end } = Promise.withResolvers<never>();
  interrupt?.addEventListener('abort', () => end(interrupt.reason), { signal });
  let hasFailed = false;
  const fail = (error: unknown) => {
    // A connection breaks before the death of its node is known, which says more.
    setTimeout(end, 1000, error);
    hasFailed = true;
  };
  const dice = new SeededRandom(seed);
  const readyMs = 1000 * plan.readySeconds;
  const nemesis = new Nemesis(cluster, { dice: dice.fork(), readyMs, signal, onDeath: end });
  const stage: Stage = { plan, cluster, nemesis, dice, signal, counts, print, fail };
  const chosen = Object.entries(allWorkloads).filter(([name]) => workloads.includes(name));
  const rounds = new Rounds(stage, chosen);
  let keepsFiles = plan.keep;
  try {
    await Promise.race([failed, steps(stage, rounds, flags).catch(fail)]);
    if (hasFailed) await failed;
  } catch (error) {
    keepsFiles ||= interrupt?.aborted !== true;
    if (nemesis.deeds.length > 0) print(`last steps: ${nemesis.deeds.join(', ')}`);
    throw error;
  } finally {
    over.abort();
    await within(10_000, 'the clients stop', rounds.all('stop')).catch((error) =>
      print(messageOf(error)),
    );
    const all = new KiwiCluster(nemesis.machines, cluster.directory);
    if (keepsFiles) print(`The data and all logs are in ${await all.keepFiles()}`);
    else await all.destroy();
    nemesis.links.close();
  }
}

async function steps(stage: Stage, rounds: Rounds, flags: readonly string[]): Promise<void> {
  const { nemesis, plan } = stage;
  const operation = operationOf(plan.during);
  await operation.prepare?.(stage, flags);
  if (plan.faults.includes('partition')) await nemesis.links.reroute(nemesis.machines);
  countCheckpoints(stage);
  await nemesis.heal();
  await operation.run(stage, rounds);
  await rounds.all('finish');
  await operation.finish?.(stage);
  await rounds.all('check');
  rounds.tally();
}

function flagsOf(plan: Plan): string[] {
  const processes = Math.max(...plan.shards);
  const isPinned =
    plan.shards[0] !== 1 && plan.workloads.some((name) => allWorkloads[name]?.isPinned);
  return [
    secretFlag,
    ...(processes > 1 ? [`--shards=${processes}`] : []),
    ...(isPinned ? [`--cluster-pinned-databases=${pinnedDatabase}`] : []),
    ...choicesOf(plan).flatMap(([, { flags = [] }]) => flags),
    ...plan.serverFlags,
  ];
}

/** Crashes without checkpoints would prove little. Those from a peer count as installed. */
function countCheckpoints({ nemesis, counts }: Stage): void {
  for (const node of nemesis.machines) {
    node.onOutput((text) => {
      for (const [event] of text.matchAll(/checkpoint_(saved|loaded|installed)/g)) {
        counts[event] = (counts[event] ?? 0) + 1;
      }
    });
  }
}
