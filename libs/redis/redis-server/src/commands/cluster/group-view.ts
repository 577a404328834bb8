import { slotsOf } from '@kiwi/sharding';
import type { SlotRange } from '@kiwi/sharding';
import type { MemberView } from '../../node-view.ts';
import type { ServerContext } from '../../session/server-context.ts';
import type { Session } from '../../session/session.ts';
import { groupOf, processId } from '../../shards/shard-topology.ts';
import { reachableBy } from './dialed-address.ts';

/** A Raft group and its slots. To cluster clients, its leader is a master. */
export interface GroupView {
  readonly slots: SlotRange;
  readonly term: number;
  readonly leader: string | null;
  /** The leader first. */
  readonly members: readonly MemberView[];
}

/** One group for each shard. */
export function groupsOf(session: Session): readonly GroupView[] {
  const { node, shards } = session.context;
  if (shards !== null) return shards.map.shards.map((_, i) => groupOf(session, shards.map, i));
  const { term, leader } = node;
  const members = node.members
    .map((member) => reachableBy(session, member))
    .sort((a, b) => Number(b.id === leader) - Number(a.id === leader));
  return [{ slots: slotsOf({ index: 0, count: 1 }), term, leader, members }];
}

/** The id of this process among the members of {@link groupsOf}. */
export function ownIdOf({ node, shards }: ServerContext): string {
  return shards === null ? node.nodeId : processId(shards.index, shards.machine);
}
