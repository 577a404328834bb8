import { revision } from '@kiwi/keyspace';
import type { Keyspace, Revision } from '@kiwi/keyspace';
import { CommandError, syntaxError } from './command-error.ts';
import { hasExtraWord } from './command-table.ts';
import type { DataCommand } from './command.ts';

/** The error line for what must wait until a rolling upgrade has ended. */
export const notEveryMember =
  'ERR This command needs every member of the cluster to run this release of Kiwi, and to be known to this node';

/** Whether a command answers as Redis 8.8 does, where that release has corrected 7.2. */
export function followsRedis8(keyspace: Keyspace): boolean {
  return keyspace.revision >= revision.fourth;
}

/** The revision that a call needs, for its command and for its options. */
export function revisionOfCall(command: DataCommand, args: readonly string[]): Revision {
  if (hasExtraWord(command, args)) return revision.seventh;
  return command.revisionOf?.(args) ?? command.revision ?? revision.first;
}

/**
 * Makes a command refuse to run before its revision. A node logs it as soon as all members support
 * the revision, which can be a moment before the log switches.
 */
export function heldUntilItsRevision(command: DataCommand): DataCommand {
  const { revision: needed, handler, subcommands } = command;
  if (needed === undefined) return command;
  return {
    ...command,
    ...(subcommands && {
      subcommands: subcommands.map((one) => heldUntilItsRevision({ revision: needed, ...one })),
    }),
    handler(context, args, reply) {
      if (context.keyspace.revision < needed) throw new CommandError(notEveryMember);
      handler(context, args, reply);
    },
  };
}

/** Whether a call ends with the `extraWord` of its command. Throws before the seventh revision. */
export function usesExtraWord(keyspace: Keyspace, command: DataCommand, args: readonly string[]) {
  if (args.length === command.arity) return false;
  if (!hasExtraWord(command, args)) throw syntaxError;
  if (keyspace.revision < revision.seventh) throw new CommandError(notEveryMember);
  return true;
}
