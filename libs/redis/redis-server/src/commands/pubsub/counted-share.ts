import { keySlot } from '@kiwi/keyspace';
import { hasClusterPorts } from '@kiwi/sharding';
import type { CountedShare } from '../../session/client.ts';
import type { Session } from '../../session/session.ts';

/**
 * Every member knows all subscribers, and a plain client gets them all. A cluster client adds up
 * the answers of all masters or of all nodes, so exactly one master must report each name.
 */
export function countedShareOf(session: Session): CountedShare {
  const { destination, portKind, context } = session;
  const { readOnly, countedShare } = session.attributes;
  if (countedShare !== null) return countedShare;
  if (destination.redirects()) {
    const isMaster = marksReplicas(session) ? !readOnly : context.coordinator.isLeader;
    return isMaster ? (context.shards?.index ?? 'all') : 'none';
  }
  // With one shard, both kinds of client may use one port. Only a cluster client sends READONLY,
  // to the nodes that it takes for replicas.
  const { shards } = context;
  const sharesPort = shards === null || (shards.count === 1 && !hasClusterPorts(shards.map));
  const isReplica = readOnly && portKind === 'main' && sharesPort;
  return isReplica && context.node.clustered ? 'none' : 'all';
}

/** Whether no node would report this one's share, so that a sum would be too low. */
export function lacksMaster(session: Session): boolean {
  const { destination, context } = session;
  if (!destination.redirects() || marksReplicas(session)) return false;
  return context.coordinator.leader === null;
}

/** Returns the shard that reports a channel. */
export function shardOfChannel({ context }: Session, channel: string): number {
  return context.shards?.table.ownerOf(keySlot(channel)) ?? 0;
}

/**
 * node-redis asks only the nodes that it takes for masters, and a client that only publishes never
 * hears of a new leader. It sends READONLY to all other nodes, so its own view can decide.
 */
function marksReplicas({ attributes }: Session): boolean {
  return attributes.libraryName.startsWith('node-redis');
}
