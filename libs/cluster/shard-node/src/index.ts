export { isUnknownCall } from './control/shard-calls.ts';
export { Gossip } from './gossip.ts';
export { memberConfiguration } from './member-configuration.ts';
export { pendingMoves, targetsRoute, shardRoutes } from './shard-routes.ts';
export type { ProcessMessage, StartMessage, SupervisorMessage } from './process-messages.ts';
export { ShardNode } from './shard-node.ts';
export { steadyMs, handOverRetryMs } from './shard-leader.ts';
export { callTimeoutMs as shardCallTimeoutMs } from './shard-peers.ts';
