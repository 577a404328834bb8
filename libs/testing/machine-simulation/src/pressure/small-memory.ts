import type { NodeComponents } from '@kiwi/kiwi-server/processes';
import { withClient } from '../clients/simulated-client.ts';
import type { Machine } from '../machines/machine.ts';
import type { Stage } from '../stage/stage.ts';
import type { PressurePlan } from './pressure-plan.ts';

/** Leaves so many bytes below the limit, beside what was in use at the beginning. */
type Shrink = (roomBytes: number) => Promise<void>;

/** What `maxmemory` counts for a server without keys. */
const emptyBytes = 2 ** 20;

export function nodesOf({ processes }: Machine): NodeComponents[] {
  return processes.flatMap(({ server }) => server?.components ?? []);
}

/** Takes over a limit: `maxmemory` on all machines, or the capacity of one while it runs. */
export async function controlLimit(
  stage: Stage,
  limit: PressurePlan['limit'],
  machine: Machine,
): Promise<Shrink> {
  if (limit === 'maxmemory') return (room) => configure(stage, limit, `${emptyBytes + room}`);
  const nodes = nodesOf(machine);
  // The cache of the log grows to 8 MiB with the writes, and would hide the room for data.
  for (const { raft } of nodes) Object.defineProperty(raft, 'logMemoryBytes', { value: 0 });
  await stage.scheduler.sleep(200);
  let roomBytes = 2 ** 30;
  for (const { capacity, keyspace, coordinator } of nodes) {
    const { ledger } = coordinator.memory;
    // A connection that closes later would add its memory to the room.
    const lastingBytes = ledger.usedBytes - ledger.accounts.connections.bytes;
    const usedBytes = limit === 'heap' ? keyspace.heapBytes : lastingBytes;
    const field = limit === 'heap' ? 'heapBytes' : 'totalBytes';
    Object.defineProperty(capacity, field, { get: () => usedBytes + roomBytes });
  }
  return async (room) => void (roomBytes = room);
}

export async function configure(stage: Stage, name: string, value: string): Promise<void> {
  for (const { address } of stage.cluster.machines) {
    await withClient(stage, 'operator', { address }, (client) =>
      client.insist(['CONFIG', 'SET', name, value]),
    );
  }
}
