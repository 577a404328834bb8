import type { NodeStatus } from '@kiwi/admin-api/health';
import { slotCountOf, slotsText } from '@kiwi/sharding';
import type { SlotRanges } from '@kiwi/sharding';
import { AdminClient, firstToAnswer, memberTargets } from '../node/admin-client.ts';
import type { Target } from '../node/target.ts';
import { table } from '../output.ts';

/** The answer of `GET /cluster/shards`. */
export interface ShardLayout {
  readonly replicas: number;
  readonly machines: readonly {
    readonly id: number;
    readonly address: string;
    readonly zone: string;
    readonly is_leaving: boolean;
    readonly is_standby?: boolean;
    /** It is 0 for a node that still runs without shards. */
    readonly processes: number;
  }[];
  readonly removed_machines?: readonly number[];
  readonly shards: readonly {
    readonly shard: number;
    readonly ranges: SlotRanges;
    readonly leader: number | null;
    readonly members: readonly {
      readonly machine: number;
      readonly role: string;
      readonly is_standby?: boolean;
    }[];
  }[];
  readonly moves: readonly ShardMove[];
}

export interface ShardMove {
  readonly shard: number;
  readonly from: number | null;
  readonly to: number;
}

/** A cluster with shards, as one of its processes describes it. */
export interface ShardedCluster {
  readonly target: Target;
  readonly asked: NodeStatus;
  readonly layout: ShardLayout;
}

/** Returns null if the node runs as one process, without shards. */
export async function findShards(target: Target): Promise<ShardedCluster | null> {
  const client = new AdminClient(target, 5_000);
  const asked = await client.status();
  if (asked.shard === undefined) return null;
  return { target, asked, layout: await client.get<ShardLayout>('/cluster/shards') };
}

/** Such as `slots 0-99,4096`. Many ranges are only counted. */
export function rangesText(ranges: SlotRanges): string {
  if (ranges.length === 0) return 'no slots';
  if (ranges.length <= 4) return `slots ${slotsText(ranges)}`;
  return `${slotCountOf(ranges)} slots in ${ranges.length} ranges`;
}

/** How many processes each machine runs. Those beyond the shards only forward. */
export function processCounts({ machines }: ShardLayout): number[] {
  return machines.map(({ processes }) => Math.max(processes, 1));
}

/** Where the process of a shard on a machine may answer. */
export function targetsOf(
  { target, asked }: ShardedCluster,
  { id, address }: ShardLayout['machines'][number],
  shard: number,
): readonly Target[] {
  const distance = shard - (asked.shard?.index ?? 0);
  // The process of this shard on the machine that was asked.
  const sibling = { ...target, origin: shifted(target.origin, distance) };
  if (id === asked.shard?.machine) return [sibling];
  const ofSibling = { ...asked, address: shifted(asked.address, distance) };
  return memberTargets(sibling, ofSibling, shifted(address, shard));
}

/** A voter of a shard that answers. @throws UnreachableError when none does */
export function findVoter(cluster: ShardedCluster, shard: number): Promise<Target> {
  const { target, asked, layout } = cluster;
  const voters = layout.shards[shard]?.members.filter(({ role }) => role === 'voter') ?? [];
  const sibling = { ...target, origin: shifted(target.origin, shard - (asked.shard?.index ?? 0)) };
  const voting = layout.machines
    .filter(({ id }) => voters.some(({ machine }) => machine === id))
    .flatMap((machine) => targetsOf(cluster, machine, shard));
  // If no voter is in reach, the error should be about a port for HTTP, which comes last.
  const [first = sibling, ...others] = voting.toReversed();
  return firstToAnswer(
    [first, ...others],
    (status) => (status.shard?.index ?? 0) === shard && status.members.length > 0,
  );
}

function shifted(address: string, ports: number): string {
  return address.replace(/\d+$/, (port) => String(Number(port) + ports));
}

/** The machines, and which shards each has and leads. */
export function machineTable(layout: ShardLayout): string {
  const { machines, shards } = layout;
  const counts = processCounts(layout);
  const ifOther = (cell: string) => (counts.every((n) => n === shards.length) ? [] : [cell]);
  const numbers = (some: typeof shards) => some.map(({ shard }) => shard).join(',') || '-';
  const rows = machines.map(({ id, address, zone, is_leaving, is_standby }, i) => [
    `${id}${is_leaving ? ' (leaving)' : is_standby ? ' (standby)' : ''}`,
    address,
    zone || '-',
    numbers(shards.filter(({ members }) => members.some(({ machine }) => machine === id))),
    numbers(shards.filter(({ leader }) => leader === id)),
    ...ifOther(String(counts[i])),
  ]);
  return table([
    ['MACHINE', 'ADDRESS', 'ZONE', 'SHARDS', 'LEADS', ...ifOther('PROCESSES')],
    ...rows,
  ]);
}
