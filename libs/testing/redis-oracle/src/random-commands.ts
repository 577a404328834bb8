import { checkArity, CommandTable, dataCommands, keysOf } from '@kiwi/commands';
import { newestRedis, newestValkey } from '@kiwi/redis-recording';
import type { Script } from '@kiwi/redis-recording';
import { intendedDifferences, isOnlyValkeys } from './differences.ts';
import { Choice, keysOfGroup, sharedKeys } from './grammar/choice.ts';
import type { Grammar } from './grammar/choice.ts';
import { hashGrammar, listGrammar, setGrammar } from './grammar/collection-grammar.ts';
import { genericGrammar } from './grammar/generic-grammar.ts';
import { geoGrammar } from './grammar/geo-grammar.ts';
import { largeValuesOf } from './grammar/large-values.ts';
import { groupProgressGrammar, laterStreamGrammar } from './grammar/later-stream-grammar.ts';
import { randomLuaBody } from './grammar/lua-grammar.ts';
import {
  fieldArgumentsGrammar,
  fieldExpiryGrammar,
  redis8Grammar,
} from './grammar/redis-8-grammar.ts';
import { lexRangeGrammar, sortedSetGrammar } from './grammar/sorted-set-grammar.ts';
import { streamGrammar } from './grammar/stream-grammar.ts';
import { bitmapGrammar, hyperloglogGrammar, stringGrammar } from './grammar/string-grammar.ts';
import { valkeyGrammar } from './grammar/valkey-grammar.ts';

const table = new CommandTable(dataCommands);

const grammars: readonly Grammar[] = [
  stringGrammar,
  bitmapGrammar,
  hyperloglogGrammar,
  hashGrammar,
  listGrammar,
  setGrammar,
  sortedSetGrammar,
  lexRangeGrammar,
  geoGrammar,
  streamGrammar,
  genericGrammar,
];

const groupOfCommand = new Map(
  grammars.flatMap((grammar) => Object.keys(grammar.commands).map((name) => [name, grammar])),
);

/** The names of the commands that `randomCommands` generates. */
export const randomCommandNames: readonly string[] = [...groupOfCommand.keys()];

/** All keys that random commands use. */
const randomKeys = [
  ...new Set([sharedKeys, ...grammars.map(({ group }) => keysOfGroup(group))].flat()),
];

/**
 * `count` random commands, plus those that must run before them. The same seed gives the same
 * commands. They share a few keys, so that types collide and values have a history. About one in
 * thirty has an argument too many or too few.
 */
export function randomCommands(seed: number, count: number): string[][] {
  const pick = new Choice(seed);
  return Array.from({ length: count }, () => randomCall(pick, randomCommandNames)).flat();
}

/** As `randomCommands`, but mostly from one or two groups, so that the commands interact more. */
export function randomGroupCommands(seed: number, count: number): string[][] {
  const pick = new Choice(seed);
  const one = () => Object.keys(grammars[pick.below(grammars.length)]?.commands ?? {});
  const names = [...one(), ...(pick.chance(0.5) ? one() : [])];
  return Array.from({ length: count }, () =>
    randomCall(pick, pick.chance(0.15) ? randomCommandNames : names),
  ).flat();
}

/** As `randomGroupCommands`, on values that a node on disk keeps in pieces. */
export function randomLargeCommands(seed: number, count: number): string[][] {
  const pick = new Choice(seed);
  const grammar = groupOfCommand.get(pick.of('hset', 'sadd', 'zadd', 'zlexcount', 'geoadd'));
  const { group, commands } = grammar as Grammar;
  const names = Object.keys(commands);
  const calls = Array.from({ length: count }, () => randomCall(pick, names));
  return [...largeValuesOf(pick, group), ...calls.flat()];
}

/**
 * The same commands for a comparison with Redis 8.8. SORT compares text there, because that release
 * no longer takes an empty string for 0.
 */
export function forNewestRedis(commands: readonly string[][]): string[][] {
  const isSort = ([name = '', ...rest]: readonly string[]) =>
    /^sort(?:_ro)?$/i.test(name) && rest.length > 0;
  return commands.map((args) => (isSort(args) ? args.toSpliced(2, 0, 'ALPHA') : args));
}

/** A call of one of these commands, preceded by the commands it needs. */
function randomCall(pick: Choice, names: readonly string[], from?: Grammar): string[][] {
  const name = pick.of(...names);
  const grammar = from ?? (groupOfCommand.get(name) as Grammar);
  pick.useKeysOf(grammar.group);
  const args = grammar.commands[name]?.(pick) ?? [];
  const own = grammar.isAlwaysWellFormed ? [name, ...args] : call(pick, name, args);
  return [...(grammar.before?.(name, args) ?? []), own];
}

/** A command as stored in the log. */
export interface LoggedCommand {
  readonly db: number;
  readonly args: readonly string[];
}

/**
 * The log entries of `count` random commands: writes with a valid number of arguments, each with
 * its database.
 */
export function randomWrites(seed: number, count: number): LoggedCommand[] {
  let db = 0;
  return randomCommands(seed, count).flatMap((args) => {
    const [name = '', argument = ''] = args;
    if (name.toLowerCase() === 'select') {
      if (/^[0-2]$/.test(argument)) db = Number(argument);
      return [];
    }
    const command = table.resolve(args);
    if (command === undefined || !checkArity(command, args.length)) return [];
    return command.flags.includes('write') ? [{ db, args }] : [];
  });
}

/** A call with these arguments, sometimes with one too many or too few. */
function call(pick: Choice, name: string, args: readonly string[]): string[] {
  const spelling = pick.chance(0.5) ? name : name.toUpperCase();
  // SELECT only switches the database. It is not under test itself.
  if (name === 'select') return [spelling, ...args];
  if (pick.chance(0.03)) return [spelling, ...args, 'surplus'];
  return [spelling, ...(pick.chance(0.03) ? args.slice(0, -1) : args)];
}

const patternElements = ['a', 'b', '*', '?', '[', ']', '^', '-', '\\', '\xff', '[a-b]', '[^'];

/** KEYS with `count` random patterns, after creating keys from the same characters. */
export function randomPatternCommands(seed: number, count: number): string[][] {
  const pick = new Choice(seed);
  const text = (length: number) =>
    pick.several(length, () => [pick.of(...patternElements)]).join('');
  const pairs = Array.from({ length: 200 }, () => [text(4), 'v']);
  const patterns = Array.from({ length: count }, () => ['KEYS', text(7)]);
  return [['MSET', ...pairs.flat()], ...patterns];
}

/** The databases that random commands use. */
export const randomDatabases: readonly string[] = ['0', '1', '2'];

/** Commands whose replies together show the content of the databases that random commands use. */
export function stateCommands(): string[][] {
  const perKey = randomKeys.flatMap(stateOfKey);
  return randomDatabases.flatMap((index) => [['SELECT', index], ['KEYS', '*'], ...perKey]);
}

/**
 * Commands whose replies together show the value at a key, whatever its type. Commands for other
 * types must reply with an error.
 */
export function stateOfKey(key: string): string[][] {
  const commands = grammars.flatMap((grammar) => grammar.state(key));
  return [...new Map(commands.map((command) => [command.join(' '), command])).values()];
}

/** They stay apart from the other grammars, some of whose calls these servers answer otherwise. */
const laterGrammars = [
  { server: newestRedis, grammar: redis8Grammar },
  { server: newestRedis, grammar: laterStreamGrammar },
  { server: newestRedis, grammar: fieldExpiryGrammar },
  { server: newestRedis, grammar: fieldArgumentsGrammar },
  { server: newestRedis, grammar: groupProgressGrammar },
  { server: newestValkey, grammar: valkeyGrammar },
];

/** The names of the commands that `laterSequences` generates. */
export const laterCommandNames = laterGrammars.flatMap(({ grammar }) =>
  Object.keys(grammar.commands),
);

/**
 * Sequences of `count` random calls of what came after the release that Kiwi follows. Each names
 * its server, and ends with commands that show the data.
 */
export function laterSequences(seed: number, count: number): Script[] {
  return laterGrammars.map(({ server, grammar }) => {
    const pick = new Choice(seed);
    const names = Object.keys(grammar.commands);
    const calls = Array.from({ length: count }, () => randomCall(pick, names, grammar)).flat();
    const state = [...sharedKeys, ...keysOfGroup(grammar.group)].flatMap((key) =>
      grammar.state(key),
    );
    const name = `${server.program}, ${grammar.group}, seed ${seed}`;
    return { name, server, commands: [...calls, ...state] };
  });
}

/** Scripts cannot call these in Kiwi; see docs/using/scripting.md. */
const refused = new Set(['object|freq', 'object|idletime']);

/** Random scripts and functions that use Lua's libraries. The same seed gives the same calls. */
export function randomLuaCalls(seed: number, count: number): string[][] {
  const pick = new Choice(seed);
  return Array.from({ length: count }, () => callsOf(pick, randomLuaBody(pick), [], [])).flat();
}

/** As `randomGroupCommands`, but scripts and functions call most of the commands. For Redis 8.8. */
export function randomScriptedCommands(seed: number, count: number): string[][] {
  const pick = new Choice(seed);
  return forNewestRedis(randomGroupCommands(seed, count)).flatMap((args) => {
    const keys = comparableKeys(args);
    if (keys.length === 0) return [args];
    const call = `redis.${pick.of('call', 'pcall')}(unpack(ARGV))`;
    return callsOf(pick, `redis.setresp(${pick.of('2', '3')}) return ${call}`, keys, args);
  });
}

/** Runs a body as a script, or as a function. */
function callsOf(
  pick: Choice,
  body: string,
  keys: readonly string[],
  args: readonly string[],
): string[][] {
  const parameters = [String(keys.length), ...keys, ...args];
  if (pick.chance(0.8)) return [['EVAL', body, ...parameters]];
  const library = `#!lua name=random\nredis.register_function('run', function(KEYS, ARGV) ${body} end)`;
  return [
    ['FUNCTION', 'LOAD', 'REPLACE', library],
    ['FCALL', 'run', ...parameters],
  ];
}

/** None if the command's reply is compared by a rule, because a script's reply has no rule. */
function comparableKeys(args: readonly string[]): readonly string[] {
  const command = table.resolve(args);
  if (command === undefined || !checkArity(command, args.length) || isOnlyValkeys(args)) return [];
  const isExact =
    !((args[0] ?? '').toLowerCase() in intendedDifferences) && !refused.has(command.name);
  return isExact ? keysOf(command, args) : [];
}
