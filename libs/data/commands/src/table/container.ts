import { CommandError } from './command-error.ts';
import { checkArity, cString, quotedMax, wrongArity } from './command-table.ts';
import type { CommandInfo } from './command-info.ts';
import type { DataCommand } from './command.ts';

/**
 * A command that consists of subcommands, such as OBJECT. Sessions and the state machine call
 * subcommands directly. The container's own handler dispatches to them, for callers that only have
 * the container.
 */
export function containerOf(
  info: Pick<CommandInfo, 'name' | 'group' | 'since' | 'summary'>,
  subcommands: readonly DataCommand[],
): DataCommand {
  const byName = new Map(subcommands.map((sub) => [sub.name, sub]));
  return {
    ...info,
    arity: -2,
    flags: [],
    categories: ['slow'],
    keys: [],
    complexity: 'Depends on subcommand.',
    subcommands,
    work: 'constant',
    handler: (context, args, reply) => {
      const sub = byName.get(`${info.name}|${(args[1] as string).toLowerCase()}`);
      if (sub === undefined) throw new CommandError('ERR unknown subcommand');
      if (!checkArity(sub, args.length)) throw new CommandError(wrongArity(sub));
      sub.handler(context, args, reply);
    },
  };
}

/**
 * The reply of HELP, one simple string per line: Redis's first line, then `lines` in our own words.
 */
export function helpLines(container: string, lines: readonly string[]): readonly string[] {
  return [
    `${container} <subcommand> [<arg> [value] [opt] ...]. Subcommands are:`,
    ...lines,
    'HELP',
    '    Prints this help.',
  ];
}

/** The definition of a container's subcommand HELP, for the function of its group. */
export function helpOf(container: string, since: string, lines: readonly string[]) {
  const all = helpLines(container.toUpperCase(), lines);
  return {
    name: `${container}|help`,
    arity: 2,
    flags: ['loading', 'stale'],
    keys: [],
    since,
    summary: 'Explains the subcommands.',
    complexity: 'O(1)',
    work: 'constant',
    handler: (_context, _args, reply) => {
      reply.array(all.length);
      for (const line of all) reply.simple(line);
    },
  } satisfies Partial<DataCommand>;
}

/** Redis's error for an existing subcommand with invalid arguments. */
export function wrongSubcommandCall(args: readonly string[]): CommandError {
  const [container = '', sub = ''] = args;
  return new CommandError(
    `ERR unknown subcommand or wrong number of arguments for '${cString(sub, quotedMax)}'. ` +
      `Try ${container.toUpperCase()} HELP.`,
  );
}
