import type { Stage } from '../stage/stage.ts';
import { Violation } from '../violation.ts';
import { untilCounted } from './accidents.ts';
import { followDoctor } from './follow-doctor.ts';
import { keysAt } from './volumes.ts';
import type { Volumes } from './volumes.ts';

/** For `Stage.expectedAlarms`. A restored node is another cluster at the address of a member. */
export const alarmsOfAccidents = ['two_histories', 'other_cluster'];

/** The machines that serve must agree, and the doctor's advice must keep what has survived. */
export async function checkRecovery(outer: Stage, volumes: Volumes): Promise<void> {
  const { surviving } = volumes;
  await outer.scheduler.sleep(500);
  await commonKeys(outer);
  const { stage, exported } = await followDoctor(outer, volumes);
  await untilCounted(stage);
  const keys = await commonKeys(stage);
  for (const machine of stage.cluster.machines) {
    if ((await keysAt(stage, machine)) === null)
      throw new Violation('doctor', `it is content, but ${machine.name} serves nothing`);
  }
  const lost = surviving.filter((key) => !keys.includes(key) && !exported.includes(key));
  if (lost.length > 0) throw new Violation('doctor', `its advice has lost ${lost.join(', ')}`);
}

async function commonKeys(stage: Stage): Promise<string[]> {
  const answers = await Promise.all(stage.cluster.machines.map((one) => keysAt(stage, one)));
  const [first = [], ...others] = answers.filter((keys) => keys !== null);
  if (others.every((keys) => keys.join() === first.join())) return first;
  const counts = answers.map((keys) => keys?.length ?? 'no');
  throw new Violation('one history', `the machines serve ${counts.join(', ')} keys`);
}
