import { ownMember } from '@kiwi/cluster-config';
import type { Configuration } from '@kiwi/cluster-config';
import type { Founding, NodeData } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import type { Certificates } from '@kiwi/listener';
import type { Announcements, MemberLifecycle, OlderPeers } from '@kiwi/membership';
import type { MachineSize } from '@kiwi/memory';
import { ServerMetrics } from '@kiwi/node-status';
import { AuditLog } from '@kiwi/observability';
import { lessIoThreads, machineSize, memoryCapacity, shardCapacity } from '@kiwi/process-limits';
import type { NodeCapacity } from '@kiwi/process-limits';
import type { RedisServer } from '@kiwi/redis-server';
import type { MixedCalls, ShardNode } from '@kiwi/shard-node';
import type { World } from './world.ts';

/** What a node is assembled from. */
export interface NodeInput {
  readonly configuration: Configuration;
  readonly world: World;
  readonly logger: Logger;
  readonly data: NodeData;
  readonly founding: Founding;
  readonly lifecycle: MemberLifecycle;
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
}

/** What a member takes over from a replaced one. A callback that refers to it would leak it. */
export interface Predecessor {
  readonly redis: RedisServer;
  readonly mixedCalls: MixedCalls;
  readonly certificates: Certificates | null;
  readonly announcements: Announcements;
  readonly olderPeers: OlderPeers;
}

/** What all steps of the assembly share. */
export interface NodeContext extends NodeInput {
  readonly nodeId: string;
  readonly self: ReturnType<typeof ownMember>;
  readonly audit: AuditLog;
  readonly metrics: ServerMetrics;
  readonly memory: NodeCapacity;
  readonly size: MachineSize;
}

export function nodeContext(input: NodeInput): NodeContext {
  const { configuration, world, logger, shard } = input;
  // An embedded node starts no I/O threads.
  const ioThreads = world.process.isOwn ? configuration.server.ioThreads : 1;
  const facts = lessIoThreads(world.process, ioThreads, shard?.processCount);
  return {
    ...input,
    nodeId: String(configuration.cluster.nodeId),
    self: ownMember(configuration),
    audit: new AuditLog(logger),
    metrics: new ServerMetrics(),
    size: machineSize(facts, configuration.storage.memoryBytes),
    memory: shard === null ? memoryCapacity(facts) : shardCapacity(facts, shard),
  };
}
