import {
  CommandError,
  writeCommandCount,
  writeCommandDocs,
  writeCommandInfo,
  writeCommandKeys,
  writeCommandList,
} from '@kiwi/commands';
import type { CommandFlag } from '@kiwi/commands';
import { withoutOnce } from '../../once/once-arguments.ts';
import type { ServerCommand } from '../../session/session-command.ts';
import { helpCommand, ordinary } from '../definitions.ts';

const flags: readonly CommandFlag[] = ['loading', 'stale'];
const common = { ...ordinary, flags, categories: ['slow', 'connection'], since: '2.8.13' } as const;
const unordered = ['nondeterministic_output_order'];
const perLookup = 'O(1) per command.';
const perCommand = 'O(N) for N commands.';
const perArgument = 'O(N) for N arguments.';

/** Several times all commands. Each name can make the reply a thousand times longer than it is. */
const namesMax = 2_000;

function namesIn(args: readonly string[]): readonly string[] {
  if (args.length - 2 <= namesMax) return args.slice(2);
  throw new CommandError(`ERR COMMAND takes up to ${namesMax} names. Without any, it shows all.`);
}

const count: ServerCommand<'commands'> = {
  ...common,
  name: 'command|count',
  arity: 2,
  summary: 'Returns the number of commands.',
  run: ({ context, reply }) => writeCommandCount(context.commands.table, reply),
};

const docs: ServerCommand<'commands'> = {
  ...common,
  name: 'command|docs',
  syntax: '[command-name...]',
  arity: -2,
  since: '7.0.0',
  summary: 'Returns documentation for commands.',
  complexity: perLookup,
  tips: unordered,
  run: ({ context, reply }, args) => writeCommandDocs(context.commands.table, namesIn(args), reply),
};

const getKeys: ServerCommand<'commands'> = {
  ...common,
  name: 'command|getkeys',
  syntax: 'command [arg...]',
  arity: -3,
  summary: 'Returns the keys of a command call.',
  complexity: perArgument,
  run: ({ context, reply }, args) =>
    writeCommandKeys(context.commands.table, withoutOnce(args.slice(2)), false, reply),
};

const getKeysAndFlags: ServerCommand<'commands'> = {
  ...common,
  name: 'command|getkeysandflags',
  syntax: 'command [arg...]',
  arity: -3,
  since: '7.0.0',
  summary: 'Returns the keys of a command call with their access flags.',
  complexity: perArgument,
  run: ({ context, reply }, args) =>
    writeCommandKeys(context.commands.table, withoutOnce(args.slice(2)), true, reply),
};

const info: ServerCommand<'commands'> = {
  ...common,
  name: 'command|info',
  syntax: '[command-name...]',
  history: [['7.0.0', 'Describes all commands when none is named.']],
  arity: -2,
  summary: 'Returns command details for programs.',
  complexity: perLookup,
  tips: unordered,
  run: ({ context, reply }, args) => writeCommandInfo(context.commands.table, namesIn(args), reply),
};

const list: ServerCommand<'commands'> = {
  ...common,
  name: 'command|list',
  syntax: '[FILTERBY filterby(MODULE module-name | ACLCAT category | PATTERN pattern:pattern)]',
  arity: -2,
  since: '7.0.0',
  summary: 'Returns the names of the commands.',
  complexity: perCommand,
  tips: unordered,
  run: ({ context, reply }, args) => writeCommandList(context.commands.table, args.slice(2), reply),
};

const help = helpCommand(
  { name: 'command', categories: common.categories },
  {
    '(no subcommand)': 'Return the details of all commands for programs.',
    COUNT: 'Count the commands.',
    'DOCS [<command> ...]': 'Return documentation for commands, all by default.',
    'GETKEYS <command> [<arg> ...]': 'Return the keys of a command call.',
    'GETKEYSANDFLAGS <command> [<arg> ...]':
      'Return the keys of a command call with their access flags.',
    'INFO [<command> ...]': 'Return command details for programs, all by default.',
    'LIST [FILTERBY (MODULE <module>|ACLCAT <category>|PATTERN <pattern>)]':
      'List the names of commands.',
  },
);

export const command: ServerCommand<'commands'> = {
  ...common,
  name: 'command',
  arity: -1,
  summary: 'Returns the details of all commands for programs.',
  complexity: perCommand,
  tips: unordered,
  subcommands: [count, docs, getKeys, getKeysAndFlags, help, info, list],
  run: ({ context, reply }) => writeCommandInfo(context.commands.table, [], reply),
};
