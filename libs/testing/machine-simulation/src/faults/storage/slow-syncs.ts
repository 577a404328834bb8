import type { Cancel } from '@kiwi/kernel';
import { cutPressure } from '@kiwi/keyspace';
import { withClient } from '../../clients/simulated-client.ts';
import type { Machine } from '../../machines/machine.ts';
import type { SimulatedProcess } from '../../machines/simulated-process.ts';
import type { Stage } from '../../stage/stage.ts';
import { Violation } from '../../violation.ts';
import type { Fault } from '../fault.ts';

/** What docs/operating/recovery.md promises. */
const handOverMs = 10_000;
const lastsMs = 16_000;
const pauseMs = 100;
/** A write that takes longer has waited for a slow disk. */
const quickMs = 500;

/** Each sync of a leader's machine takes much longer. The leader must hand over, and for good. */
export const slowLeader: Fault = {
  name: 'slow-leader',
  weight: 2,
  suits: ({ machines, replicas, heartbeatMs }) =>
    machines >= 3 && replicas >= 3 && heartbeatMs <= 200,
  async inflict(stage) {
    const { cluster, random, scheduler } = stage;
    const leader = cluster.leaderOf(random.below(cluster.groups));
    if (leader === null) return;
    const delayMs = random.pick([2_000, 2_000, lastsMs]);
    stage.note(leader.machine.name, `needs ${delayMs} ms for each sync`);
    const end = leader.machine.disk.delaySyncs(delayMs);
    await watchHandOver(stage, leader);
    end();
    // The last sync is still under way.
    await scheduler.sleep(delayMs);
  },
};

/** All disks are slow alike, as under too much load. No member may be blamed for it. */
export const slowCluster: Fault = {
  name: 'slow-cluster',
  async inflict(stage) {
    const { cluster, random, scheduler } = stage;
    const delayMs = random.pick([300, 1_000, 2_000]);
    stage.note('all disks', `need ${delayMs} ms for each sync`);
    const isAlone = watchOtherFaults(stage);
    const ends: Cancel[] = cluster.machines.map(({ disk }) => disk.delaySyncs(delayMs));
    const stopListening = cluster.onLog(({ event, process }) => {
      if (event !== 'disk_slow' || !isAlone()) return;
      scheduler.abort(new Violation('slow is dead', `${process.name} blames its disk alone`));
    });
    for (const end = scheduler.now + lastsMs; scheduler.now < end && isAlone();) {
      await scheduler.sleep(pauseMs);
    }
    for (const end of [stopListening, ...ends]) end();
    await scheduler.sleep(2 * delayMs);
  },
};

/** Writes at the slow member. It judges only as long as nothing else is wrong. */
async function watchHandOver(stage: Stage, slow: SimulatedProcess): Promise<void> {
  const { cluster, scheduler } = stage;
  const isAlone = watchOtherFaults(stage);
  const startedMs = scheduler.now;
  const broken = (what: string) => new Violation('slow is dead', `${slow.name} ${what}`);
  await withClient(stage, 'slow-leader', { address: slow.address }, async (client) => {
    const key = cluster.slots.keyPerShard('absent').get(slow.shard ?? 0) ?? 'absent';
    while (scheduler.now - startedMs < lastsMs) {
      const sentMs = scheduler.now;
      // This goes through the log, and changes nothing that a workload sees.
      const sent = client.send(['DEL', key]);
      let isOutOfBudget = false;
      const cancel = scheduler.after(quickMs, () => (isOutOfBudget = waitsForBudget(slow)));
      await sent;
      cancel();
      if (isAlone() && sentMs - startedMs > handOverMs) {
        if (cluster.leaderOf(slow.shard ?? 0) === slow) throw broken('leads with a slow disk');
        if (isOutOfBudget) stage.reached('a slow member waits for memory');
        else if (scheduler.now - sentMs > quickMs)
          throw broken('lets its clients wait for its disk');
        stage.reached('a slow leader has handed over');
      }
      await scheduler.sleep(pauseMs);
    }
  });
}

/** With data on disk, changes that exceed their share of the budget must wait for a checkpoint. */
function waitsForBudget({ server }: SimulatedProcess): boolean {
  if (!server) return false;
  const { keyspace, coordinator } = server.components.redis.context;
  return coordinator.stateMachine.diskGate?.isWaiting === true && cutPressure(keyspace.disk) >= 1;
}

/**
 * Returns whether this fault has been the only trouble so far. Earlier faults count too, as long as
 * a member is missing, takes its disk for slow, or moves slots.
 */
function watchOtherFaults({ cluster, faults }: Stage): () => boolean {
  const isSound = ({ processes }: Machine): boolean =>
    processes.filter(({ server }) => server?.components.raft.leader != null).length ===
      cluster.groups &&
    processes.every(({ server }) => server?.components.raft.status.isDiskSlow !== true);
  const { begun } = faults;
  const { table } = cluster.slots;
  const wasAlone = faults.underWay <= 1 && cluster.machines.every(isSound);
  return () => wasAlone && faults.begun === begun && cluster.slots.table === table;
}
