import { CommandError } from './command-error.ts';
import { cString, quotedMax } from './command-table.ts';

/** Redis's error for an existing subcommand with invalid arguments. */
export function wrongSubcommandCall(args: readonly string[]): CommandError {
  const [container = '', sub = ''] = args;
  return new CommandError(
    `ERR unknown subcommand or wrong number of arguments for '${cString(sub, quotedMax)}'. ` +
      `Try ${container.toUpperCase()} HELP.`,
  );
}
