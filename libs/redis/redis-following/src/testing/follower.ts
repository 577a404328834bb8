import { openSocket } from '@kiwi/redis-client';
import type { Dial } from '@kiwi/redis-client';
import type { Follower, ServerContext } from '@kiwi/redis-server';
import { MemoryServer } from '@kiwi/redis-server/testing';
import type { MemoryServerOptions } from '@kiwi/redis-server/testing';
import type { SpoolDisk } from '../step-spool.ts';
import { UpstreamLink } from '../upstream-link.ts';

/** A server in memory that obeys REPLICAOF. */
export function startFollower(options: MemoryServerOptions = {}): Promise<MemoryServer> {
  return MemoryServer.start({ ...options, followerFor: followerWith(openSocket) });
}

export function followerWith(
  dial: Dial,
  spoolDisk: SpoolDisk | null = null,
): (context: ServerContext) => Follower {
  return (context) => new UpstreamLink({ ...context, dial, spoolDisk, tls: () => ({}) });
}
