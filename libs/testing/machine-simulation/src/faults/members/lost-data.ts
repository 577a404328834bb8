import { join } from 'node:path';
import { dataFiles, memberDirectory } from '@kiwi/data-directory';
import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import { operateWeakened } from '../../operator/operator.ts';
import type { Operator } from '../../operator/operator.ts';
import type { Plan } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import { EventLoop } from '../../time/event-loop.ts';
import type { Fault } from '../fault.ts';
import { drawMinority } from '../processes/victims.ts';

/** Each segment begins with two copies of its header. */
const headerOffsets = [0, 4096];

export const hasSpareCopies = ({ machines, replicas }: Plan): boolean =>
  machines > 2 && replicas > 2;

/** A machine loses its disk. The operator removes it, and adds one with a new id. */
export const lostDisk: Fault = {
  name: 'lost-disk',
  suits: hasSpareCopies,
  inflict: (stage) =>
    withVictim(stage, async (operator, machine) => {
      const { cluster } = stage;
      const { hasShards } = cluster;
      machine.losePower();
      machine.disk.wipe();
      cluster.retire(machine);
      // The shards of a machine can only leave it when there is a place for them.
      if (hasShards) await operator.add();
      await operator.remove(machine);
      if (!hasShards) await operator.add();
      await operator.settle();
    }),
};

/** The log of a member is damaged, and the member starts with `--recover-from-peers`. */
export const damagedMember: Fault = {
  name: 'damaged-member',
  suits: hasSpareCopies,
  inflict: (stage) =>
    withVictim(stage, async (operator, machine) => {
      const members = machine.processes.flatMap(({ shard, server }) =>
        server?.components.raft.status.lastIndex
          ? [{ shard, id: server.components.coordinator.node }]
          : [],
      );
      if (members.length === 0) return;
      const { shard, id } = stage.random.pick(members);
      const { dataDirectory } = machine.configuration;
      const directory = machine.hasSupervisor
        ? memberDirectory(dataDirectory, shard ?? 0, id)
        : dataDirectory;
      await reserving([machine], async () => {
        machine.kill();
        await damageLog(stage, machine, join(directory, dataFiles.log));
        machine.settings['cluster-recover-from-peers'] = true;
        operator.updateAddresses(machine);
        machine.start();
      });
      await operator.settle();
    }),
};

/** Runs the procedure for a machine without which every shard has a majority, if there is one. */
export function withVictim(
  stage: Stage,
  procedure: (operator: Operator, machine: Machine) => Promise<void>,
): Promise<void> {
  return operateWeakened(stage, async (operator) => {
    await operator.settle();
    const [machine] = drawMinority(stage);
    if (machine !== undefined) await procedure(operator, machine);
  });
}

/** Flips a bit in both headers of each segment. A disk that fails just now may keep them sound. */
async function damageLog(stage: Stage, machine: Machine, log: string): Promise<void> {
  const disk = machine.disk.attach(new EventLoop(stage.scheduler));
  const directory = join(log, 'segments');
  stage.note(machine.name, `gets damage in ${directory}`);
  try {
    for (const name of await disk.list(directory)) {
      const bytes = Buffer.from(await disk.readFile(join(directory, name)));
      for (const place of headerOffsets.map((offset) => offset + stage.random.below(16)))
        if (place < bytes.length) bytes.writeUInt8(bytes.readUInt8(place) ^ 1, place);
      await disk.replaceFile(join(directory, name), bytes);
    }
  } catch (error) {
    if (!['EIO', 'ENOSPC'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}
