import type { CommandRegistry } from './command-registry.ts';
import type { ServerServices } from './server-services.ts';
import type { SessionRegistry } from './session-registry.ts';
import type { Shards } from './shards.ts';

/** What all sessions of a server share. */
export interface ServerContext extends ServerServices {
  readonly commands: CommandRegistry;
  readonly sessions: SessionRegistry;
  /** It is null in a cluster with one shard. */
  readonly shards: Shards | null;
}
