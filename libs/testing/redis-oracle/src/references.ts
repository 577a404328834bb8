import type { CommandInfo } from '@kiwi/commands';
import { newestRevision, revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { followedRedis, isKnownTo, newestRedis, newestValkey } from '@kiwi/redis-recording';
import type { RedisProgram, Releases } from '@kiwi/redis-recording';
import { groupsWithoutServer, isKiwisOwn } from './differences.ts';

/** The servers that Kiwi is compared with. The first one that has a command or an option counts. */
export const references: readonly RedisProgram[] = [followedRedis, newestRedis, newestValkey];

/** The server that a command is compared with. Null if none has it. */
export function referenceOfCommand(command: CommandInfo): RedisProgram | null {
  if (command.group in groupsWithoutServer || isKiwisOwn(command.name)) return null;
  // No package has Redis 8.10 or 8.12. The specs of their commands follow the documentation.
  if (/^8\.1\d\./.test(command.since)) return null;
  return references.find(({ release }) => isKnownTo(release, command)) ?? newestValkey;
}

/**
 * The releases of a script in which Redis 8.8 has corrected 7.2. Kiwi answers it as 8.8 does, and
 * in an older log as 7.2 does.
 */
export const corrected: Releases = { since: '8.8' };

/** The revision under which Kiwi answers as this server does, also where 8.8 has corrected 7.2. */
export function revisionFor(server: RedisProgram): Revision {
  return server === followedRedis ? revision.third : newestRevision;
}
