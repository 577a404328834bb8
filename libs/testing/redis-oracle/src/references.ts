import type { CommandInfo } from '@kiwi/commands';
import { followedRedis, isKnownTo, newestRedis, newestValkey } from '@kiwi/redis-recording';
import type { RedisProgram } from '@kiwi/redis-recording';
import { groupsWithoutServer } from './differences.ts';

/** The servers that Kiwi is compared with. The first one that has a command or an option counts. */
export const references: readonly RedisProgram[] = [followedRedis, newestRedis, newestValkey];

/** The server that a command is compared with. Null if none has it. */
export function referenceOfCommand(command: CommandInfo): RedisProgram | null {
  if (command.group in groupsWithoutServer) return null;
  return references.find(({ release }) => isKnownTo(release, command)) ?? newestValkey;
}
