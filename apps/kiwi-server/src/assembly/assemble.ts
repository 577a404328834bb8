import { noServer } from '@kiwi/coordinator';
import type { AuditLog } from '@kiwi/observability';
import type { ShardNode } from '@kiwi/shard-node';
import { nodeContext } from './node-context.ts';
import type { NodeContext, NodeInput, Predecessor } from './node-context.ts';
import { assembleAdministration } from './steps/administration.ts';
import type { AdministrationComponents } from './steps/administration.ts';
import { assembleConsensus } from './steps/consensus.ts';
import type { ConsensusComponents } from './steps/consensus.ts';
import { assembleMembership } from './steps/membership.ts';
import type { MembershipComponents } from './steps/membership.ts';
import { assembleRedis } from './steps/redis.ts';
import type { RedisComponents } from './steps/redis.ts';
import { assembleTransport } from './steps/transport.ts';
import type { TransportComponents } from './steps/transport.ts';

/** The components of a node. */
export interface NodeComponents
  extends
    TransportComponents,
    ConsensusComponents,
    MembershipComponents,
    RedisComponents,
    AdministrationComponents {
  readonly audit: AuditLog;
  readonly lifecycle: NodeContext['lifecycle'];
  readonly capacity: NodeContext['memory'];
  readonly size: NodeContext['size'];
  readonly latencySeconds: NodeContext['metrics']['latencySeconds'];
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
}

/**
 * Creates and connects the components of a node, without starting them. Each step builds on the
 * earlier ones. Its callbacks lead to later steps, and nothing calls them before the node starts.
 */
export async function assemble(
  input: NodeInput,
  predecessor: Predecessor | null,
): Promise<NodeComponents> {
  const node = nodeContext(input);
  const transport = await assembleTransport(node, predecessor, (peer): boolean =>
    consensus.raft.listensTo(peer),
  );
  // The timers of the coordinator already run while the later steps wait for the disk.
  let server = noServer;
  const consensus: ConsensusComponents = await assembleConsensus(node, transport, {
    commands: () => clients.redis.context.commands.table,
    server: () => server,
    logWritten: (ms) => clients.redis.logWritten(ms),
  });
  const password = (): string => clients.redis.context.settings.requirepass;
  const membership = await assembleMembership(node, transport, consensus, password);
  const clients: RedisComponents = await assembleRedis(
    node,
    predecessor,
    transport,
    consensus,
    membership,
  );
  server = clients.redis.facts;
  const components = { ...transport, ...consensus, ...membership, ...clients };
  const administration = await assembleAdministration(node, components);
  return {
    ...components,
    ...administration,
    lifecycle: node.lifecycle,
    capacity: node.memory,
    size: node.size,
    latencySeconds: node.metrics.latencySeconds,
    audit: node.audit,
    shard: node.shard,
  };
}
