import { createHash } from 'node:crypto';

/**
 * The 40 hexadecimal digits that identify a node to cluster clients. They depend only on the node
 * id.
 */
export function clusterNodeId(id: string): string {
  return createHash('sha1').update(`kiwi-node-${id}`).digest('hex');
}

/** The same for a shard. */
export function clusterShardId(index: number): string {
  const name = index === 0 ? 'kiwi-shard' : `kiwi-shard-${index}`;
  return createHash('sha1').update(name).digest('hex');
}
