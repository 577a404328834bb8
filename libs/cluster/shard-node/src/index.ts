export { Gossip } from './gossip.ts';
export { pendingMoves, targetsRoute, shardRoutes } from './shard-routes.ts';
export { reshardingRoutes } from './resharding/resharding-routes.ts';
export { withoutShards } from './resharding/without-shards.ts';
export { JobBarrier } from './job-barrier.ts';
export type {
  ProcessMessage,
  StartMessage,
  SupervisorLink,
  SupervisorMessage,
} from './process-messages.ts';
export { ShardNode } from './shard-node.ts';
export { steadyMs, handOverRetryMs } from './shard-leader.ts';
export { callTimeoutMs as shardCallTimeoutMs } from './shard-peers.ts';
export type { MixedCalls, SocketSharing } from '@kiwi/redis-shards';
export { ClusterPinning } from './pinning/cluster-pinning.ts';
export { openMixedCalls } from './pinning/open-mixed-calls.ts';
export { pinningRoutes } from './pinning/pinning-routes.ts';
export type { MemoryClaims } from './capacity/machine-memory.ts';
export type { MoveLimits } from './moving/slot-mover.ts';
export { tickMs, untilOutdated, watchForLostData } from './member-watches.ts';
