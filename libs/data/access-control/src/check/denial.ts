import type { CommandInfo } from '@kiwi/commands';
import type { User } from '../user/user.ts';

/** What a user may not do. */
export interface Denial {
  readonly reason: 'command' | 'key' | 'channel' | 'database';
  /** The name of the command, the key or the channel, or the index of the database. */
  readonly object: string;
}

/** The error message of a denied call, in Redis's words and without its code `NOPERM`. */
export function denialText({ reason }: Denial, user: User, command: CommandInfo): string {
  if (reason === 'command') return noCommand(user, command);
  if (reason === 'database') return 'No permissions to access database';
  return `No permissions to access a ${reason}`;
}

/** The same, but naming the key or channel. Only for users who may see all rules. */
export function detailedDenialText(denial: Denial, user: User, command: CommandInfo): string {
  const { reason, object } = denial;
  if (reason === 'command') return noCommand(user, command);
  if (reason === 'database') {
    return `User ${user.name} has no permissions to access database ${object}`;
  }
  return `User ${user.name} has no permissions to access the '${object}' ${reason}`;
}

const reasonsInTransaction = {
  command: 'no permission to execute the command or subcommand',
  key: 'no permission to touch the specified keys',
  channel: 'no permission to access one of the channels used as arguments',
  database: 'no permission to access the database',
} as const;

/** The error message for a command that was allowed when it was queued, but no longer is. */
export function denialTextInTransaction({ reason }: Denial): string {
  return (
    'ACLs rules changed between the moment the transaction was accumulated and the EXEC call. ' +
    `This command is no longer allowed for the following reason: ${reasonsInTransaction[reason]}`
  );
}

function noCommand(user: User, command: CommandInfo): string {
  return `User ${user.name} has no permissions to run the '${command.name}' command`;
}
