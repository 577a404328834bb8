import { reserving } from '../../machines/cluster.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import { moveSteps } from '../../machines/slot-history.ts';
import type { Stage } from '../../stage/stage.ts';
import { nextStep } from '../../stage/waiting.ts';
import type { Fault } from '../fault.ts';
import { freeMachines } from '../processes/victims.ts';

type Trouble = (stage: Stage, process: SimulatedProcess) => Promise<void>;

const troubles: Readonly<Record<string, Trouble>> = {
  'is killed': (_, { loop }) => Promise.resolve(loop.end()),

  'loses power': (stage, { machine }) =>
    reserving([machine], async () => {
      machine.losePower();
      await stage.scheduler.sleep(stage.random.exponential(300));
      machine.start();
    }),

  async pauses(stage, { loop }) {
    loop.pause();
    await stage.scheduler.sleep(stage.drawDuration());
    loop.resume();
  },

  async 'is cut off'(stage, { machine }) {
    const affects = (...hosts: string[]) =>
      hosts.includes(machine.host) &&
      stage.cluster.machines.filter(({ host }) => hosts.includes(host)).length === 2;
    const heal = stage.network.links.impair({ affects, isCut: true });
    await stage.scheduler.sleep(stage.drawDuration());
    heal();
  },
};

/**
 * A leader fails right after a step of a move, often several times in a row. A fault at a random
 * time would hardly ever fall between two steps.
 */
export const troubleAtAStep: Fault = {
  name: 'trouble-at-a-step',
  weight: 25,
  suits: ({ resharding }) => resharding !== null,
  async inflict(stage) {
    const { cluster, plan, random, scheduler } = stage;
    for (let left = random.pick([1, 2, 4]); left > 0; left--) {
      const step = random.pick(moveSteps.filter((one) => one !== 'CANCEL' || random.chance(0.2)));
      const shard = await nextStep(stage, step, plan.troubleMs / 2);
      if (shard === null) return;
      await scheduler.sleep(random.chance(0.5) ? 0 : random.exponential(3));
      const victim = cluster.leaderOf(random.chance(0.5) ? shard : random.below(cluster.groups));
      if (victim?.loop.state !== 'running' || !freeMachines(stage).includes(victim.machine)) return;
      const [text, trouble] = random.pick(Object.entries(troubles));
      stage.note(victim.name, `${text} after ${step} in shard ${shard}`);
      stage.reached(`trouble after ${step}`);
      await trouble(stage, victim);
    }
  },
};
