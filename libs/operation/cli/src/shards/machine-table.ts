import { table } from '../output.ts';
import type { ShardLayout } from './shard-layout.ts';

/** The machines, and which shards each has and leads. */
export function machineTable({ machines, shards }: ShardLayout): string {
  const numbers = (some: typeof shards) => some.map(({ shard }) => shard).join(',') || '-';
  const rows = machines.map(({ id, address, zone, is_leaving }) => [
    is_leaving ? `${id} (leaving)` : String(id),
    address,
    zone || '-',
    numbers(shards.filter(({ members }) => members.some(({ machine }) => machine === id))),
    numbers(shards.filter(({ leader }) => leader === id)),
  ]);
  return table([['MACHINE', 'ADDRESS', 'ZONE', 'SHARDS', 'LEADS'], ...rows]);
}
