import { KiwiError } from '@kiwi/kernel';
import { withClient } from '../clients/simulated-client.ts';
import type { Fault } from '../faults/fault.ts';
import { operateWeakened } from '../operator/operator.ts';
import { Resharder } from '../operator/resharding.ts';
import type { Stage } from '../stage/stage.ts';
import { nextStep } from '../stage/waiting.ts';
import type { ConfirmedWrites } from './confirmed-writes.ts';
import { checkReturn, failOver } from './failover.ts';
import type { Sites } from './sites.ts';

/** The faults that only a cluster with two sites has. */
export function siteFaults(sites: Sites): Fault[] {
  const switchover: Fault = {
    name: 'switchover',
    inflict: (stage) =>
      operateWeakened(stage, async () => {
        if (stage.random.chance(0.3)) await sites.askToSwitch(true);
        await sites.switchOver();
      }),
  };
  const linkFailure: Fault = {
    name: 'link-failure',
    async inflict(stage) {
      const heal = sites.cutLink();
      await stage.scheduler.sleep(stage.drawDuration());
      heal();
    },
  };
  return [switchover, linkFailure];
}

/** Each begins something, and resolves at a moment within it. */
const moments: Record<string, (stage: Stage, sites: Sites) => Promise<void>> = {
  async 'steady state'({ scheduler, random }) {
    await scheduler.sleep(random.between(0, 500));
  },
  async 'link failure'({ scheduler, random }, sites) {
    sites.cutLink();
    await scheduler.sleep(random.between(0, 1_500));
  },
  async 'full sync'({ cluster, scheduler, random }, sites) {
    const heal = sites.cutLink();
    await scheduler.sleep(3_000);
    for (const { machine, server } of cluster.processes)
      if (sites.main.includes(machine)) await server?.components.raft.snapshot().catch(() => null);
    heal();
    await scheduler.sleep(random.between(0, 2_500));
  },
  async switchover({ scheduler, random }, sites) {
    void sites.askToSwitch();
    await scheduler.sleep(random.exponential(random.pick([50, 300])));
  },
  async 'slot migration'(stage) {
    const { cluster, random, scheduler } = stage;
    await new Resharder(stage).start(cluster.slots.table.count === 2 ? random.pick([1, 3]) : 2);
    for (let steps = random.integer(1, 3); steps > 0; steps--)
      await nextStep(stage, random.pick(['FREEZE', 'RELEASE', 'ACTIVATE']), 10_000);
    await scheduler.sleep(random.exponential(30));
  },
};

/** Loses the main site at some moment, fails over, and lets the old site return. */
export async function loseMainSite(stage: Stage, sites: Sites, writes: ConfirmedWrites) {
  const { plan, random, scheduler } = stage;
  const others = Object.keys(moments).filter((name) => name !== 'slot migration');
  const moment = plan.resharding === null ? random.pick(others) : 'slot migration';
  writes.start();
  await scheduler.sleep(500);
  await moments[moment]?.(stage, sites);
  stage.reached(`a site is lost in a ${moment}`);
  const stopped = writes.stop();
  for (const machine of sites.main) machine.losePower();
  await stopped;
  for (const machine of sites.standby) {
    if (random.chance(0.5)) machine.kill();
    else machine.losePower();
  }
  const supersede = random.chance(0.85);
  const unlessMoving = (error: unknown) => {
    const isExplained = error instanceof KiwiError && /restore (a|the) backup/i.test(error.message);
    if (plan.resharding === null || (supersede && !isExplained)) throw error;
    stage.reached('a failover is refused');
    return null;
  };
  const exact = await failOver(stage, sites.standby, { supersede }).catch(unlessMoving);
  const flags = { supersede, orEarlier: true };
  const next = exact ?? (await failOver(stage, sites.standby, flags).catch(unlessMoving));
  if (next === null) return;
  const mayLose = plan.resharding !== null && (exact === null || !supersede);
  await withClient(next, 'successor', {}, (client) => writes.check(client, mayLose));
  if (moment !== 'link failure') await checkReturn(next, sites.main, supersede);
  for (const machine of next.cluster.machines) machine.kill();
}
