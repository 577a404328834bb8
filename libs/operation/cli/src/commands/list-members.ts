import { isLeader } from '@kiwi/admin-api/health';
import type { ClusterView, MemberView } from '@kiwi/admin-api/health';
import { viewCluster } from '../cluster-view.ts';
import type { Target } from '../node/target.ts';
import { table } from '../output.ts';
import type { Print } from '../output.ts';
import { findShards, machineTable } from '../shards/shard-layout.ts';

interface ListedMember {
  readonly node_id: number;
  readonly address: string;
  /** It is null when the member does not say. */
  readonly role: string | null;
  readonly voter: boolean;
  readonly version: string | null;
}

export async function listMembers(target: Target, print: Print): Promise<void> {
  const layout = (await findShards(target))?.layout;
  if (layout !== undefined) return print(layout, () => machineTable(layout));
  const view = await viewCluster(target);
  const members = view.members.map((one) => listed(view, one));
  const rows = members.map(({ node_id, address, role, voter, version }) => [
    String(node_id),
    address,
    role ?? '-',
    voter ? 'yes' : 'no',
    version ?? '-',
  ]);
  print(members, () => table([['ID', 'ADDRESS', 'ROLE', 'VOTER', 'VERSION'], ...rows]));
}

function listed(view: ClusterView, one: MemberView): ListedMember {
  const { member, status } = one;
  return {
    node_id: member.node_id,
    address: member.address,
    role: isLeader(view, one) ? 'leader' : member.is_standby ? 'standby' : (status?.role ?? null),
    voter: member.role === 'voter',
    version: status?.version ?? null,
  };
}
