import { reserving } from '../../machines/cluster.ts';
import type { Fault } from '../fault.ts';
import { drawMinority, freeMachines } from './victims.ts';

/** An operator restarts one machine after the other, often while a member is down. */
export const rollingRestart: Fault = {
  name: 'rolling-restart',
  inflict(stage) {
    const { random, scheduler, plan } = stage;
    const down = random.chance(0.6) ? drawMinority(stage).slice(0, 1) : [];
    return reserving(down, async () => {
      for (const machine of down) machine.kill();
      for (const machine of random.shuffled(freeMachines(stage))) {
        if (!freeMachines(stage).includes(machine)) continue;
        await reserving([machine], async () => {
          await machine.stop();
          machine.start();
        });
        await scheduler.sleep(random.between(0, plan.electionTimeoutMaxMs));
      }
      for (const machine of down) machine.start();
    });
  },
};
