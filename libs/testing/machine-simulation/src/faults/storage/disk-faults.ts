import type { Cancel } from '@kiwi/kernel';
import type { DiskOperation } from '../../disk/device.ts';
import { isDiskError } from '../../disk/simulated-disk.ts';
import { reserving } from '../../machines/cluster.ts';
import type { Machine } from '../../machines/machine.ts';
import type { Stage } from '../../stage/stage.ts';
import type { Fault } from '../fault.ts';
import { drawProcess } from '../processes/victims.ts';

type Kind = DiskOperation['kind'];

const changes: readonly Kind[] = ['create', 'write', 'sync', 'rename', 'remove', 'sync-directory'];

export const slowDisk = diskFault('slow-disk', (stage, { name, disk }) => {
  const factor = stage.random.pick([10, 50, 300]);
  stage.note(name, `has a disk that is ${factor} times slower`);
  return disk.slowDown(factor);
});

export const diskStall = diskFault('disk-stall', (stage, { name, disk }, durationMs) => {
  stage.note(name, 'has a disk that stands still');
  disk.stall(durationMs);
  return () => undefined;
});

export const fullDisk = diskFault('full-disk', (stage, machine) => {
  const freeBytes = stage.random.pick([0, 0, 100, 3_000, 40_000]);
  stage.note(machine.name, `has ${freeBytes} bytes left on its disk`);
  tolerateDiskErrors(machine);
  return machine.disk.fill(freeBytes);
});

/** Writes and syncs fail. A failed sync loses its data, although they can still be read. */
export const diskErrors = diskFault('disk-errors', (stage, machine) => {
  const { random } = stage;
  const kinds = random.pick([changes, ['sync'], [random.pick(changes)]]);
  const share = random.pick([0.05, 0.3, 1]);
  stage.note(machine.name, `has a disk that fails ${100 * share} % of: ${kinds.join(', ')}`);
  tolerateDiskErrors(machine);
  return machine.disk.intercept(({ kind, path }) => {
    if (!kinds.includes(kind) || !random.chance(share)) return false;
    stage.note(machine.name, `gets EIO for the ${kind} of ${path}`);
    return true;
  });
});

/**
 * A machine dies during a disk operation, and often again while it recovers. A crash at a random
 * time would hardly ever meet the rare operations.
 */
export const crashAtDiskOperation: Fault = {
  name: 'crash-at-disk-operation',
  async inflict(stage) {
    const { random, scheduler } = stage;
    const machine = drawProcess(stage)?.machine;
    if (machine === undefined) return;
    await reserving([machine], async () => {
      for (let crashes = random.pick([1, 1, 2, 3]); crashes > 0; crashes--) {
        const operation = await someOperation(stage, machine);
        if (operation === null) return;
        stage.note(machine.name, `dies in the ${operation.kind} of ${operation.path}`);
        stage.reached(`crash in a disk operation: ${operation.kind}`);
        if (random.chance(0.7)) machine.losePower();
        else machine.kill();
        await scheduler.sleep(random.exponential(100));
        machine.start();
      }
    });
  },
};

/** Resolves while an operation of a random kind is under way, or with null if none comes soon. */
function someOperation(stage: Stage, { disk }: Machine): Promise<DiskOperation | null> {
  const { random, scheduler, plan } = stage;
  const wanted = random.pick(changes);
  const folder = random.pick(['', '', '/log', '/checkpoint']);
  return new Promise((resolve) => {
    const end = (operation: DiskOperation | null): void => {
      cancel();
      resolve(operation);
    };
    scheduler.after(plan.troubleMs / 4, () => end(null));
    const cancel = disk.intercept((operation) => {
      const isWanted = operation.kind === wanted && operation.path.includes(folder);
      if (isWanted && random.chance(0.5)) scheduler.after(0, () => end(operation));
      return false;
    });
  });
}

function diskFault(
  name: string,
  begin: (stage: Stage, machine: Machine, durationMs: number) => Cancel,
): Fault {
  return {
    name,
    async inflict(stage) {
      const machine = drawProcess(stage)?.machine;
      if (machine === undefined) return;
      const durationMs = stage.drawDuration();
      const end = begin(stage, machine, durationMs);
      await stage.scheduler.sleep(durationMs);
      stage.note(machine.name, `is rid of its ${name}`);
      end();
    },
  };
}

/**
 * A process may fail to start or to stop on such a disk, and to begin a new member when its shard
 * moves. A member that serves must only suspend.
 */
function tolerateDiskErrors(machine: Machine): void {
  const isServing = (): boolean =>
    machine.isUp &&
    machine.processes.filter(({ server }) => server !== null).length === machine.processCount;
  const isOfNewMember = (error: unknown): boolean => {
    const [, shard, member] = /shard-(\d+)\/member-(\d+)/.exec(String(error)) ?? [];
    const process = machine.processes.find((one) => String(one.shard) === shard);
    // Raft's id would not do: a process that waits to join has the id of its first member already.
    return Number(member) > (process?.server?.components.shard?.member.id ?? Infinity);
  };
  machine.tolerateExits((error) => isDiskError(error) && (!isServing() || isOfNewMember(error)));
  // docs/operating/recovery.md names this exception.
  machine.tolerateExits((error) => String(error).includes('the state would go back'));
}
