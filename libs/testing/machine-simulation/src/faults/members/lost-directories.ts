// Data directories that are emptied or rolled back. No operator acts, and no setting changes.
import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import { unrecorded, withoutQuorumAfterLoss } from '../../operator/directories.ts';
import { operateWeakened, Operator, weaken } from '../../operator/operator.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Fault } from '../fault.ts';
import { drawProcess, freeMachines } from '../processes/victims.ts';
import { hasSpareCopies } from './lost-data.ts';

/** A machine starts on a new disk, and may lose that too while it is rebuilt. */
export const emptiedDirectory: Fault = {
  name: 'emptied-directory',
  weight: 5,
  suits: hasSpareCopies,
  inflict: (stage) =>
    withLoser(stage, async (machine, operator) => {
      do {
        await replaceDisk(stage, operator, machine, 'gets an empty disk');
        await stage.scheduler.sleep(stage.random.exponential(stage.random.pick([100, 1_000])));
      } while (stage.random.chance(0.3));
    }),
};

/** A machine starts on a snapshot of its disk, of which the other members know that it is old. */
export const oldCopy: Fault = {
  name: 'old-copy',
  weight: 3,
  suits: hasSpareCopies,
  inflict: (stage) =>
    withLoser(stage, async (machine, operator) => {
      const { cluster, scheduler } = stage;
      const copied = machine.processes.flatMap(({ shard, server }) => {
        const status = server?.components.raft.status;
        return status === undefined ? [] : [{ shard, id: status.id, index: status.lastIndex }];
      });
      if (copied.length < machine.processCount) return;
      const rollBack = machine.disk.snapshot();
      // After a restart of a member, its leader soon records what it holds.
      machine.kill();
      machine.start();
      const isKnown = () =>
        cluster.processes.every(({ shard, server }) => {
          const own = copied.find((one) => one.shard === shard);
          if (own === undefined) return true;
          const status = server?.components.raft.status;
          if (status === undefined || status.persistedIndex < status.lastIndex) return false;
          const record = status.membership.directories?.records.find((it) => it.member === own.id);
          return (record?.heldIndex ?? Infinity) > own.index;
        }) && cluster.machines.every((one) => one.processes.length >= one.processCount);
      const canLose = () => withoutQuorumAfterLoss(stage, machine) === null;
      for (let left = 50; left > 0 && !(isKnown() && canLose()); left--) await scheduler.sleep(200);
      if (!isKnown() || !canLose() || machine.isReserved) return;
      stage.reached('a directory is rolled back');
      await replaceDisk(stage, operator, machine, 'gets an old copy of its disk', rollBack);
    }),
};

/**
 * Most machines start without their volumes, and later with them. Meanwhile they must not serve
 * without the data, whatever else happens.
 */
export const missingMounts: Fault = {
  name: 'missing-mounts',
  weight: 3,
  suits: ({ machines, resharding }) => machines > 1 && resharding === null,
  inflict: (stage) =>
    operateWeakened(stage, async (operator) => {
      const { cluster, random, scheduler } = stage;
      await operator.settle();
      await operator.until(() => unrecorded(stage, cluster.machines));
      const keeper = random.pick(cluster.machines);
      const victims = freeMachines(stage).filter(
        (one) => one !== keeper && waitsFor(one, [keeper]) && random.chance(0.85),
      );
      await reserving(victims, async () => {
        for (const machine of victims) machine.losePower();
        const mounts = victims.map(({ disk }) => disk.snapshot());
        for (const machine of victims) {
          stage.note(machine.name, 'starts without its volume');
          machine.disk.wipe();
          machine.start();
        }
        await scheduler.sleep(2 * stage.plan.electionTimeoutMaxMs + stage.drawDuration());
        for (const machine of victims) machine.losePower();
        for (const mount of mounts) mount();
        for (const machine of victims) machine.start();
      });
      await operator.until(() => unrecorded(stage, victims));
    }),
};

/** Runs the procedure for a machine that every shard can spare, and waits until it is rebuilt. */
function withLoser(
  stage: Stage,
  procedure: (machine: Machine, operator: Operator) => Promise<void>,
): Promise<void> {
  return weaken(stage, async () => {
    const { cluster } = stage;
    const machine = drawProcess(stage)?.machine;
    if (machine === undefined || withoutQuorumAfterLoss(stage, machine) !== null) return;
    // The simulated machine would not notice that its empty directory needs no supervisor.
    if (machine.hasSupervisor && machine.processCount === 1) return;
    if (!waitsFor(machine, cluster.machines)) return;
    const operator = new Operator(stage);
    await procedure(machine, operator);
    await operator.until(() => unrecorded(stage, [machine]));
  });
}

/** Whether the settings of a machine keep it from a bootstrap without one of these others. */
function waitsFor(machine: Machine, others: readonly Machine[]): boolean {
  const { members } = machine.configuration.cluster;
  const isOther = (id: number) => id !== machine.id && others.some((one) => one.id === id);
  return members.length === 0 || members.some(({ id }) => isOther(id));
}

async function replaceDisk(
  stage: Stage,
  operator: Operator,
  machine: Machine,
  text: string,
  replace = () => machine.disk.wipe(),
): Promise<void> {
  if (machine.isReserved) await operator.untilFree([machine]);
  if (!stage.cluster.machines.includes(machine)) return;
  await reserving([machine], async () => {
    machine.losePower();
    stage.note(machine.name, text);
    replace();
    await stage.scheduler.sleep(stage.random.chance(0.7) ? 0 : stage.drawDuration());
    machine.start();
  });
}
