// What goes wrong with volumes. Each accident ends with all machines started.
import { SimulatedDisk } from '../disk/simulated-disk.ts';
import type { Machine } from '../machines/machine.ts';
import { unrecorded } from '../operator/directories.ts';
import type { Stage } from '../stage/stage.ts';
import { eventually, untilServing } from '../stage/waiting.ts';
import { Violation } from '../violation.ts';
import type { Volume, Volumes } from './volumes.ts';

export type Accident = (stage: Stage, volumes: Volumes) => Promise<void>;

/** Any set of machines gets snapshots from different times, some of them of a stopped cluster. */
export const restoreSnapshots: Accident = async (stage, volumes) => {
  const { cluster, random } = stage;
  const snapshots = new Map<Machine, Volume>();
  const restored = someOf(stage);
  for (const machine of restored) {
    snapshots.set(machine, volumes.snapshot(machine));
    if (machine !== restored.at(-1) && random.chance(0.5)) continue;
    // A restart brings a new term, and renews the records of what each directory holds.
    const restarted = random.pick([[], [random.pick(cluster.machines)], cluster.machines]);
    for (const one of restarted) one.kill();
    for (const one of restarted) one.start();
    await untilCounted(stage);
    await volumes.write(random.pick(cluster.machines));
  }
  const stopsAll = random.chance(0.7);
  if (stopsAll) for (const machine of cluster.machines) machine.losePower();
  for (const [machine, snapshot] of snapshots) volumes.replace(machine, snapshot);
  await startInTurn(stage, volumes, random.chance(0.5) ? restored : []);
};

/** Machines reboot in turn without their volumes, and some get them back later. */
export const missMounts: Accident = async (stage, volumes) => {
  const { cluster, random, scheduler } = stage;
  const rebooted = someOf(stage);
  const isRolling = random.chance(0.7);
  for (const machine of rebooted) {
    volumes.unmounted.set(machine, volumes.replace(machine, null));
    // Nothing can tell a cluster in which all directories are empty from a new one.
    if (!isRolling && volumes.unmounted.size === cluster.machines.length - 1) break;
    if (!isRolling) continue;
    machine.start();
    await untilCounted(stage);
    await volumes.write(machine);
  }
  if (random.chance(0.5)) for (const machine of cluster.machines) machine.losePower();
  for (const [machine, volume] of volumes.unmounted) {
    if (random.chance(isRolling ? 0.2 : 0.7)) continue;
    volumes.unmounted.delete(machine);
    const beneath = volumes.replace(machine, volume);
    if (isRolling) volumes.beneathMount.set(machine, beneath);
    await scheduler.sleep(random.pick([0, 100]));
  }
  await startInTurn(stage, volumes, []);
};

/** Each of some machines gets the volume of the next. Its error tells the operator to undo that. */
export const swapVolumes: Accident = async (stage, volumes) => {
  const { cluster, random, scheduler } = stage;
  const swapped = random
    .shuffled(cluster.machines)
    .slice(random.below(cluster.machines.length - 1));
  for (const machine of swapped) machine.losePower();
  const copies = swapped.map(({ disk }) => {
    const copy = new SimulatedDisk(scheduler, random.fork());
    copy.copyFrom(disk);
    return copy;
  });
  const own = new Map(swapped.map((one) => [one, volumes.replace(one, null)]));
  for (const [i, machine] of swapped.entries()) {
    machine.disk.copyFrom(copies[(i + 1) % copies.length] as SimulatedDisk);
    machine.tolerateExits((error) => (error as { code?: string }).code === 'KIWI_DATA_HIDDEN');
    machine.start();
  }
  await scheduler.sleep(2 * stage.plan.electionTimeoutMaxMs);
  const started = swapped.find(({ processes }) => processes.some(({ server }) => server !== null));
  if (started) throw new Violation('own volume', `${started.name} runs on the volume of another`);
  for (const [machine, volume] of own) volumes.replace(machine, volume);
  await startInTurn(stage, volumes, []);
};

function someOf({ cluster, random }: Stage): Machine[] {
  return random.shuffled(cluster.machines).slice(random.below(cluster.machines.length));
}

/** The pauses are long enough for an election, and a client writes wherever it can. */
async function startInTurn(stage: Stage, volumes: Volumes, first: readonly Machine[]) {
  const { cluster, random, scheduler } = stage;
  const others = random.shuffled(cluster.machines.filter((one) => !first.includes(one)));
  for (const machine of [...first, ...others].filter(({ isUp }) => !isUp)) {
    machine.start();
    if (machine !== first.at(-1) && random.chance(0.7)) continue;
    await scheduler.sleep(2 * stage.plan.electionTimeoutMaxMs);
    await volumes.write(machine);
  }
}

export async function untilCounted(stage: Stage): Promise<void> {
  await stage.scheduler.sleep(200);
  await untilServing(stage);
  await eventually(stage, () => unrecorded(stage, stage.cluster.machines));
  await stage.scheduler.sleep(300);
}
