import { nodeContext } from './node-context.ts';
import type { NodeInput } from './node-context.ts';
import type { NodeParts } from './node-parts.ts';
import { assembleAdministration } from './steps/administration.ts';
import { assembleConsensus } from './steps/consensus.ts';
import type { ConsensusParts } from './steps/consensus.ts';
import { assembleMembership } from './steps/membership.ts';
import { assembleRedis } from './steps/redis.ts';
import type { RedisParts } from './steps/redis.ts';
import { assembleTransport } from './steps/transport.ts';

/**
 * Creates and connects the parts of a node, without starting them. Each step builds on the earlier
 * ones. Its callbacks lead to later steps, and nothing calls them before the node starts.
 */
export async function assemble(input: NodeInput): Promise<NodeParts> {
  const node = nodeContext(input);
  const transport = await assembleTransport(node, (peer): boolean =>
    consensus.raft.listensTo(peer),
  );
  const consensus: ConsensusParts = await assembleConsensus(node, transport, {
    commands: () => clients.redis.context.commands.table,
    logWritten: (ms) => clients.redis.logWritten(ms),
  });
  const password = (): string => clients.redis.context.settings.requirepass;
  const membership = await assembleMembership(node, transport, consensus, password);
  const clients: RedisParts = await assembleRedis(node, transport, consensus, membership);
  const parts = { ...transport, ...consensus, ...membership, ...clients };
  const administration = await assembleAdministration(node, parts);
  return { ...parts, ...administration, audit: node.audit, shard: node.shard };
}
