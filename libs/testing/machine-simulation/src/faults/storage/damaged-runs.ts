import { StorageError } from '@kiwi/kernel';
import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import type { Operator } from '../../operator/operator.ts';
import type { Plan } from '../../plan/plan.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Fault } from '../fault.ts';
import { hasSpareCopies, withVictim } from '../members/lost-data.ts';

const suits = (plan: Plan): boolean => plan.disk !== null && hasSpareCopies(plan);

/** Reads of a member's checkpoint fail for a while. */
export const readErrors: Fault = {
  name: 'read-errors',
  weight: 4,
  suits,
  inflict: (stage) =>
    damaging(stage, async (machine) => {
      const share = stage.random.pick([0.1, 0.5, 1]);
      stage.note(machine.name, `has a disk that fails ${100 * share} % of the checkpoint's reads`);
      const end = machine.disk.failReads('checkpoint-segment', share);
      await stage.scheduler.sleep(stage.drawDuration());
      stage.note(machine.name, 'is rid of its read-errors');
      end();
    }),
};

/** Bits of a member's checkpoint flip for good. It must repair itself without an operator. */
export const flippedBits: Fault = {
  name: 'flipped-bits',
  weight: 4,
  suits,
  inflict: (stage) =>
    damaging(stage, async (machine, operator) => {
      // Only a page that the start itself needs, such as that of an upload, takes a rebuild.
      machine.settings['cluster-recover-from-peers'] = true;
      operator.updateAddresses(machine);
      for (let left = stage.random.pick([1, 4, 30]); left > 0; left--) {
        const bit = machine.disk.flipBit('checkpoint-segment');
        if (bit !== null)
          stage.note(machine.name, `has a flipped bit at ${bit.offset} of ${bit.path}`);
      }
      await stage.scheduler.sleep(stage.drawDuration());
      // The scan idles for an hour, but a start begins a pass.
      await operator.untilFree([machine]);
      await reserving([machine], async () => {
        machine.kill();
        machine.start();
      });
    }),
};

/** Harms a machine whose data are on disk, and waits until all of its members are sound again. */
function damaging(
  stage: Stage,
  harm: (machine: Machine, operator: Operator) => Promise<void>,
): Promise<void> {
  return withVictim(stage, async (operator, machine) => {
    const members = membersOf(machine).filter(({ raft }) => raft.status.lastIndex > 0);
    if (!members.every(({ keyspace }) => keyspace.disk?.hasPages === true)) return;
    const endTolerance = machine.tolerateExits(isOfStorage);
    await harm(machine, operator);
    await operator.until(() => unsound(machine));
    await operator.settle();
    endTolerance();
  });
}

function membersOf({ processes }: Machine) {
  return processes.flatMap(({ server }) => server?.components ?? []);
}

function unsound(machine: Machine): string | null {
  const members = membersOf(machine);
  if (members.length < machine.processCount) return `${machine.name} does not listen`;
  for (const { keyspace, diskWatch, raft } of members) {
    if (raft.status.failed !== null) return `${machine.name} is about to exit`;
    if (keyspace.disk?.hasPages !== true) continue;
    const { damage, obstacle } = diskWatch.repair;
    if (damage !== null) return `${machine.name} is not repaired (${obstacle}): ${damage.message}`;
    if (diskWatch.scannedAtMs === null) return `${machine.name} has not scanned its checkpoint`;
  }
  return null;
}

export function isOfStorage(error: unknown): boolean {
  return error instanceof StorageError || (error instanceof Error && isOfStorage(error.cause));
}
