import { CommandTable, dataCommands, parseSyntax } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { searchCommands } from '@kiwi/redis-search';
import { refusedCommands, sessionCommands } from '@kiwi/redis-server';
import { loadLua } from '@kiwi/scripting/node';
import { ScriptEngine } from '@kiwi/state-machine';
import { code, plain, section, table } from './markdown.ts';

type Argument = ReturnType<typeof parseSyntax>[number];

const titles = {
  generic: 'Keys',
  string: 'Strings',
  hash: 'Hashes',
  list: 'Lists',
  set: 'Sets',
  'sorted-set': 'Sorted sets',
  stream: 'Streams',
  bitmap: 'Bitmaps',
  hyperloglog: 'HyperLogLog',
  geo: 'Geospatial indexes',
  json: 'JSON',
  bf: 'Bloom filters',
  search: 'Search',
  suggestion: 'Suggestions',
  pubsub: 'Pub/sub',
  transactions: 'Transactions',
  scripting: 'Scripts and functions',
  connection: 'Connections',
  server: 'Server',
  cluster: 'Cluster',
  sentinel: 'Sentinel',
  own: "Kiwi's own commands",
};

/** COMMAND DOCS puts Kiwi's own commands into the groups of Redis, so only their names tell. */
const groupOf = ({ name, group }: CommandInfo) =>
  /^raft\.|^cluster\|forward$|^config\|unset$|^once$/.test(name) ? 'own' : group;

const fullName = (name: string) => name.replace('|', ' ').toUpperCase();

/** A container is listed only if it also works without a subcommand, as COMMAND does. */
function callsOf(command: CommandInfo) {
  if (command.subcommands === undefined) return [command];
  return command.arity === -1 ? [command, ...command.subcommands] : command.subcommands;
}

export function commandTables() {
  const scripts = new ScriptEngine({ lua: loadLua, commands: () => new CommandTable([]) });
  const commands = [...dataCommands, ...scripts.commands, ...sessionCommands, ...searchCommands]
    .flatMap(callsOf)
    .filter(({ name }) => !Object.hasOwn(refusedCommands, name))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const stray = commands.find((command) => !Object.hasOwn(titles, groupOf(command)));
  if (stray !== undefined) throw new Error(`The group "${stray.group}" has no title.`);
  const groups = Object.entries(titles).map(([group, title]) => {
    const rows = commands.filter((command) => groupOf(command) === group).map(rowOf);
    return section(title, table(['Command', 'Arguments', 'Meaning'], rows));
  });
  return [...groups, refusedSection()].join('\n\n');
}

function rowOf({ name, syntax, summary, deprecated }: CommandInfo) {
  const args = syntax ? code(parseSyntax(syntax).map(usageOf).join(' ')) : '';
  const note = deprecated ? ` Deprecated in favour of ${deprecated.replacedBy}.` : '';
  return [code(fullName(name)), args, plain(summary + note)];
}

/** An argument in the notation of usage lines: `[NX | XX] key [key ...]`. */
function usageOf(argument: Argument): string {
  const { type, token, optional, multiple, multipleToken } = argument;
  const content = contentOf(argument);
  const hasPrefix = token !== undefined && type !== 'pure-token';
  const isWholeChoice = optional && !hasPrefix && !multiple;
  const value = type === 'oneof' && !isWholeChoice ? `<${content}>` : content;
  const once = hasPrefix ? `${token} ${value}` : value;
  const all = multiple ? `${once} [${multipleToken ? once : value} ...]` : once;
  return optional ? `[${all}]` : all;
}

function contentOf({ type, name, displayText, token, arguments: parts }: Argument) {
  if (type === 'pure-token') return token === '' ? '""' : (token ?? '');
  if (parts === undefined) return displayText ?? name;
  return parts.map(usageOf).join(type === 'oneof' ? ' | ' : ' ');
}

function refusedSection() {
  const names = Object.keys(refusedCommands);
  const rows = [...new Set(Object.values(refusedCommands))].map((reason) => [
    names
      .filter((name) => refusedCommands[name] === reason)
      .map((name) => code(fullName(name)))
      .join(', '),
    `${reason}.`
      .replace(/\bkiwi [a-z]+/g, code)
      .replace(/^./, (letter) => letter.toUpperCase())
      .replace(/docs\/(\w+)\/(\S+)\.md/, '[$2](../$1/$2.md)'),
  ]);
  const text = 'These commands of Redis get an error that gives the reason.';
  return section('Refused commands', text, table(['Commands', 'Reason'], rows));
}
