import { SeededRandom } from '@kiwi/kernel/testing';
import { startAtAge } from '../age/aged-cluster.ts';
import { allFaults } from '../faults/all-faults.ts';
import { Resharder } from '../operator/resharding.ts';
import { choose, named } from '../plan/choice.ts';
import { drawPlan } from '../plan/plan.ts';
import type { Plan } from '../plan/plan.ts';
import { ConfirmedWrites } from '../sites/confirmed-writes.ts';
import { loseMainSite, siteFaults } from '../sites/sites-life.ts';
import { Sites } from '../sites/sites.ts';
import { untilServing, within } from '../stage/waiting.ts';
import { allWorkloads } from '../workloads/all-workloads.ts';
import type { RunningWorkload } from '../workloads/workload.ts';
import { createStage, forkStage } from './create-stage.ts';
import type { StageObservers } from './create-stage.ts';
import { checkMembersAgree } from './members-agree.ts';
import { runNemesis } from './nemesis.ts';
import { violationIn } from './violation-in.ts';

/** Added to the seed, it gives a generator that no other run has. */
const streamOffset = 3 * 2 ** 48;
const runMsMax = 1_200_000;

const faultNames = [
  ...['kill', 'power-loss', 'graceful-stop', 'partition', 'leader-isolation', 'connection-resets'],
  ...['damaged-member', 'emptied-directory', 'old-copy'],
];
const workloadNames = ['registers', 'once', 'lists', 'queues', 'locks'];

/** Runs a cluster with a standby site through switchovers, and then through the loss of a site. */
export async function runSitesSeed(seed: number, observers: StageObservers) {
  const random = new SeededRandom(seed + streamOffset);
  const plan = drawSitesPlan(random);
  const stage = createStage(plan, random, observers);
  stage.note('plan', JSON.stringify(plan));
  const faults = choose(named(allFaults, plan, faultNames), plan, random.fork(), [0, 1, 1, 2]);
  const workloads = choose(named(allWorkloads, plan, workloadNames), plan, random.fork(), [1]);
  const writes = new ConfirmedWrites(forkStage(stage), plan.machines);
  let running: RunningWorkload[] = [];
  const life = async () => {
    await startAtAge(stage);
    const sites = await Sites.create(stage);
    running = workloads.map((one) => one.start(forkStage(stage)));
    await runNemesis(forkStage(stage), [...faults, ...siteFaults(sites)]);
    if (plan.resharding !== null) await new Resharder(stage).setProcesses(plan.shards + 1);
    await sites.settle();
    for (const step of ['stop', 'check'] as const) {
      await untilServing(stage);
      await Promise.all(running.map((one) => one[step]()));
    }
    await checkMembersAgree(stage);
    await sites.checkListings();
    await loseMainSite(stage, sites, writes);
  };
  const violation = await violationIn(stage, () => within(stage, runMsMax, 'the sites', life()));
  const operations = running.reduce((sum, one) => sum + one.operations, writes.operations);
  return { operations, virtualMs: stage.scheduler.now, violation };
}

/** Six machines cost much, so the run is short, and most have one shard. */
function drawSitesPlan(random: SeededRandom): Plan {
  const reshards = random.chance(0.15);
  const drawn = drawPlan(random.fork(), reshards);
  const machines = random.chance(0.25) ? 1 : 3;
  const shards = random.chance(0.25) ? 2 : 1;
  const settings = {
    ...drawn.settings,
    'cluster-enabled': true,
    'cluster-shards': shards,
    'cluster-replicas': 3,
    'cluster-secret': 'secret-of-the-members',
    'backup-target': '',
    'backup-key-file': '',
    'preferred-leaders': random.pick(['', '', `1,${machines + 1}`]),
  };
  return {
    ...drawn,
    machines,
    shards,
    replicas: 3,
    isStandalone: false,
    hasForwarder: false,
    backupTarget: '',
    quietMs: 0,
    troubleMs: 4_000,
    longestMs: 3_000,
    thinkMs: 400,
    settings,
    ages: random.chance(0.3) ? drawn.ages : null,
  };
}
