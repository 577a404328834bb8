import { healthThresholds } from '@kiwi/discovery';
import type { Cancel } from '@kiwi/kernel';
import { machineOf } from '@kiwi/sharding';
import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import { operate, operateWeakened, weaken } from '../../operator/operator.ts';
import type { Plan } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Fault } from '../fault.ts';

/** Each further machine makes a run slower. */
const extraMachinesMax = 2;

const isCluster = ({ isStandalone }: Plan): boolean => !isStandalone;

/** A machine joins, often on a busy host. With shards, the operator then rebalances. */
export const joining: Fault = {
  name: 'joining',
  weight: 2,
  suits: isCluster,
  inflict: (stage) =>
    operate(stage, async (operator) => {
      const { cluster, plan, random } = stage;
      if (cluster.machines.length >= plan.machines + extraMachinesMax) return;
      const machine = await operator.add();
      const relieve = random.chance(0.6) ? keepBusy(stage, machine) : null;
      await operator.settle();
      relieve?.();
    }),
};

/** A machine leaves while it runs. It may be the leader. */
export const leaving: Fault = {
  name: 'leaving',
  suits: isCluster,
  inflict: (stage) =>
    operate(stage, async (operator) => {
      const { cluster, plan, random } = stage;
      const machine = random.pick(cluster.machines);
      const fewest = cluster.hasShards ? plan.replicas : 1;
      if (cluster.machines.length <= fewest || random.chance(0.3)) {
        await operator.add();
        await operator.settle();
      }
      // Kiwi refuses a removal that would leave a shard with fewer copies than it has.
      if (cluster.machines.length <= fewest) return;
      const leave = async () => {
        await operator.remove(machine);
        await operator.untilFree([machine]);
        cluster.retire(machine);
      };
      await (cluster.machines.length > 3 ? leave() : weaken(stage, leave));
    }),
};

export const leaderTransfer: Fault = {
  name: 'leader-transfer',
  suits: ({ machines, replicas }) => machines > 1 && replicas > 1,
  inflict: (stage) =>
    operate(stage, async (operator) => {
      const { cluster, random } = stage;
      const shard = random.below(cluster.slots.table.count);
      const members = cluster.leaderOf(shard)?.server?.components.raft.membership.members ?? [];
      const voters = cluster.machines.filter(({ id }) =>
        members.some((member) => machineOf(Number(member.id)) === id),
      );
      if (voters.length > 1) await operator.transfer(shard, random.pick([null, ...voters]));
    }),
};

/** Pauses a machine again and again, each time long enough to be suspected but not to fail. */
function keepBusy({ plan, random, scheduler, note }: Stage, machine: Machine): Cancel {
  const { suspectedAfterMs } = healthThresholds({ ...plan, heartbeatIntervalMs: plan.heartbeatMs });
  // The others look once per heartbeat, and must notice every pause.
  const pauseMs = suspectedAfterMs + plan.heartbeatMs * random.between(1.1, 1.9);
  const runMs = random.between(1_200, 1_900);
  note(machine.name, `pauses for ${Math.round(pauseMs)} ms after each ${Math.round(runMs)} ms`);
  const hiccup = (): void => {
    for (const { loop } of machine.processes.filter(({ loop }) => loop.state === 'running')) {
      loop.pause();
      scheduler.after(pauseMs, () => loop.resume());
    }
    stop = scheduler.after(pauseMs + runMs, hiccup);
  };
  let stop = scheduler.after(random.between(0, runMs), hiccup);
  return () => stop();
}

/** One machine, or all at once, get new addresses and keep their data. */
export const moving: Fault = {
  name: 'moving',
  suits: isCluster,
  inflict: (stage) =>
    operateWeakened(stage, async (operator) => {
      const { cluster, random, scheduler } = stage;
      await operator.settle();
      const movers = random.chance(0.3) ? cluster.machines : [random.pick(cluster.machines)];
      // It is enough if all name the same machine, and that one names none.
      const known = random.chance(0.5) ? cluster.machines : [random.pick(cluster.machines)];
      await operator.untilFree(movers);
      await reserving(movers, async () => {
        await Promise.all(movers.map((machine) => carryAway(stage, machine)));
        for (const machine of movers) operator.updateAddresses(machine, known);
        await scheduler.sleep(random.chance(0.5) ? 0 : stage.drawDuration());
        for (const machine of movers) machine.start();
      });
      await operator.settle();
    }),
};

export async function carryAway({ network, note }: Stage, machine: Machine): Promise<void> {
  await machine.stop();
  network.losePower(machine.host);
  machine.host = machine.host.replace(/(?<=^10\.)\d+/, (subnet) => String(Number(subnet) + 1));
  note(machine.name, `moves to ${machine.host}`);
}
