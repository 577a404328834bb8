import { firstKeyOf } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { keySlot } from '@kiwi/keyspace';
import type { NodeView } from '../node-view.ts';
import { leaderOfOwnShard } from '../shards/shard-topology.ts';
import type { Session } from './session.ts';

/**
 * The error of a follower in mode `redirect`, in the format that cluster clients expect: the slot
 * of the first key and the leader's address. Null when this node serves the command itself.
 * Commands without keys have no slot to move to, and every node can answer them.
 * @param session with shards, the leader's port depends on where the client has connected
 */
export function movedError(
  node: NodeView,
  command: CommandInfo,
  args: readonly string[],
  session?: Session,
): string | null {
  if (node.leader === node.nodeId) return null;
  const firstKey = firstKeyOf(command, args);
  if (firstKey === undefined) return null;
  const leader = (session && leaderOfOwnShard(session)) ?? node.leaderAddress;
  if (leader === null) return 'CLUSTERDOWN No leader is known at present';
  return `MOVED ${keySlot(firstKey)} ${leader.host}:${leader.port}`;
}
