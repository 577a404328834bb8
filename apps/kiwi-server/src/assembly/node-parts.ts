import { AuditLog } from '@kiwi/observability';
import type { ShardNode } from '@kiwi/shard-node';
import type { AdministrationParts } from './steps/administration.ts';
import type { ConsensusParts } from './steps/consensus.ts';
import type { MembershipParts } from './steps/membership.ts';
import type { RedisParts } from './steps/redis.ts';
import type { TransportParts } from './steps/transport.ts';

/** The parts of a node. */
export interface NodeParts
  extends TransportParts, ConsensusParts, MembershipParts, RedisParts, AdministrationParts {
  readonly audit: AuditLog;
  /** Null in a cluster with one shard. */
  readonly shard: ShardNode | null;
}
