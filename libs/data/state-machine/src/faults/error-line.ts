import { CommandError } from '@kiwi/commands';
import type { DataCommand } from '@kiwi/commands';
import { isUnreadable, revision, unreadableLine } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { isEngineLimit } from './apply-error.ts';

/** Receives commands that got an error because of a bug in Kiwi, and not by a client's mistake. */
export type CommandFaultListener = (command: DataCommand, error: unknown) => void;

/** An error may quote an argument, and its reply must still fit into a string. */
const errorCharactersMax = 1 << 28;

/**
 * The reply to a command that has thrown. Another member may have run a logged command without its
 * unexpected exception, so that must not become a reply. Logs of the first revision hold such
 * commands, and they must still replay.
 *
 * @throws the error itself if the node must stop
 */
export function errorLineOf(
  command: DataCommand,
  error: unknown,
  isLogged: boolean,
  rules: Revision,
  onFault: CommandFaultListener,
): string {
  if (error instanceof CommandError) return error.message.slice(0, errorCharactersMax);
  if (isUnreadable(error)) {
    if (isLogged) throw error;
    return unreadableLine(error);
  }
  if (rules >= revision.second) {
    if (isEngineLimit(error)) return `ERR a value is too large for '${command.name}'`;
    if (isLogged) throw error;
  }
  onFault(command, error);
  return `ERR internal error in '${command.name}'`;
}
