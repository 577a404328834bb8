import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError, syntaxError } from './command-error.ts';
import { keyArguments } from './command-keys.ts';
import { fitsCall } from './command-table.ts';
import type { CommandTable } from './command-table.ts';
import type { CommandInfo } from './command-info.ts';
import { globMatch } from './glob-match.ts';

const invalidCommand = new CommandError('ERR Invalid command specified');
const noKeyArguments = new CommandError('ERR The command has no key arguments');
const invalidNumberOfArguments = new CommandError(
  'ERR Invalid number of arguments specified for command',
);
const invalidArguments = new CommandError('ERR Invalid arguments specified for command');

/** COMMAND COUNT. */
export function writeCommandCount(table: CommandTable, reply: ReplySink): void {
  reply.integer(table.list.length);
}

/**
 * COMMAND LIST, with or without `FILTERBY MODULE name`, `FILTERBY ACLCAT category` or `FILTERBY
 * PATTERN glob`.
 * @param filter the arguments after LIST. Any other form throws a syntax error.
 */
export function writeCommandList(
  table: CommandTable,
  filter: readonly string[],
  reply: ReplySink,
): void {
  const matches = commandFilter(filter);
  const names = table.list
    .flatMap((command) => [command, ...(command.subcommands ?? [])])
    .filter(matches)
    .map((command) => command.name);
  reply.array(names.length);
  for (const name of names) reply.bulk(name);
}

/** The modules of Redis whose commands are built in, with the beginning of their names. */
const modulePrefixes: ReadonlyMap<string, string> = new Map([
  ['ReJSON', 'json.'],
  ['bf', 'bf.'],
  ['search', 'ft.'],
]);

function commandFilter(filter: readonly string[]): (command: CommandInfo) => boolean {
  if (filter.length === 0) return () => true;
  const [filterBy = '', kind = '', value = ''] = filter;
  if (filter.length !== 3 || filterBy.toUpperCase() !== 'FILTERBY') throw syntaxError;
  switch (kind.toUpperCase()) {
    case 'MODULE': {
      const prefix = modulePrefixes.get(value);
      return (command) => prefix !== undefined && command.name.startsWith(prefix);
    }
    case 'ACLCAT':
      return (command) => command.categories.includes(value.toLowerCase());
    case 'PATTERN':
      return (command) => globMatch(value, command.name, true);
    default:
      throw syntaxError;
  }
}

/**
 * COMMAND GETKEYS or, with `withFlags`, COMMAND GETKEYSANDFLAGS.
 * @param call the arguments of the inspected call
 */
export function writeCommandKeys(
  table: CommandTable,
  call: readonly string[],
  withFlags: boolean,
  reply: ReplySink,
): void {
  const command = table.resolve(call);
  if (command === undefined) throw invalidCommand;
  if (command.keys.length === 0) throw noKeyArguments;
  if (!fitsCall(command, call)) throw invalidNumberOfArguments;
  const keys = keyArguments(command, call);
  const isAllowedEmpty = command.flags.includes('no_mandatory_keys');
  if (!isAllowedEmpty && (keys === null || keys.length === 0)) throw invalidArguments;
  reply.array(keys?.length ?? 0);
  for (const { key, flags } of keys ?? []) {
    if (withFlags) reply.array(2);
    reply.bulk(key);
    if (withFlags) writeSet(flags, reply);
  }
}

/** A set of simple strings. */
export function writeSet(items: readonly string[], reply: ReplySink): void {
  reply.set(items.length);
  for (const item of items) reply.simple(item);
}
