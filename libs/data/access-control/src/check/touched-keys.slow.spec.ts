import { describe, expect, it } from '@jest/globals';
import { CommandTable, dataCommands, parseSyntax } from '@kiwi/commands';
import type { CommandInfo } from '@kiwi/commands';
import { CommandRunner } from '@kiwi/commands/testing';
import type { Argument } from '@kiwi/commands/testing';
import * as fc from 'fast-check';
import { User } from '../user/user.ts';
import { AccessCheck } from './access-check.ts';

const table = new CommandTable(dataCommands);
const check = new AccessCheck(() => table);
const commands = dataCommands.flatMap((one): readonly CommandInfo[] => one.subcommands ?? [one]);

/** For each group, a command that creates a key of its type. The key follows the first word. */
const creations: Record<string, string> = {
  string: 'SET 1',
  bitmap: 'SET 1',
  hash: 'HSET 1 1',
  list: 'RPUSH 1 2',
  set: 'SADD 1 2',
  'sorted-set': 'ZADD 1 1 2 2',
  geo: 'GEOADD 1 1 1',
  stream: 'XGROUP 1 0 MKSTREAM',
  hyperloglog: 'PFADD 1',
  bf: 'BF.ADD 1',
  json: 'JSON.SET $ [1]',
  suggestion: 'FT.SUGADD 1 1',
  generic: 'RPUSH 1 2',
};

function create(runner: CommandRunner, group: string, key: string): void {
  const [name = '', ...rest] = creations[group]?.split(' ') ?? [];
  runner.run(name, ...(name === 'XGROUP' ? ['CREATE'] : []), key, ...rest);
}

const tokensOf = (args: readonly Argument[]): string[] =>
  args.flatMap((one) => [one.token ?? [], tokensOf(one.arguments ?? [])].flat());

/** Calls that follow a command's syntax, with repeated options and keys that look like options. */
function callsOf({ name, syntax = '' }: CommandInfo): fc.Arbitrary<string[]> {
  const parts = parseSyntax(syntax);
  const tokens = tokensOf(parts).flatMap((token) => [token, token.toLowerCase()]);
  const key = fc.constantFrom('a', 'b', '1', '2', ...tokens);
  const number = fc.constantFrom('1', '1', '2', '0');
  const text = fc.oneof(number, key, fc.constantFrom('$', '>', '-', '+', '*', '1-1', '[1'));
  const joined = (lists: fc.Arbitrary<string[][]>) => lists.map((words) => words.flat());
  const sequence = (args: readonly Argument[]) => joined(fc.tuple(...args.map(wordsOf)));

  function wordsOf(argument: Argument): fc.Arbitrary<string[]> {
    const { type, token, optional, multiple, arguments: inner = [] } = argument;
    const value = type === 'key' ? key : type === 'string' || type === 'pattern' ? text : number;
    let words: fc.Arbitrary<string[]> = fc.tuple(value);
    if (type === 'pure-token') words = fc.constant([]);
    if (type === 'block') words = sequence(inner);
    if (type === 'oneof') words = fc.oneof(...inner.map(wordsOf));
    if (multiple) words = joined(fc.array(words, { minLength: 1, maxLength: 2 }));
    if (token !== undefined) words = words.map((rest) => [token, ...rest]);
    return optional ? fc.oneof(fc.constant<string[]>([]), words) : words;
  }

  // Options may come in any order and repeatedly, and a client may send any word anywhere.
  const extra = fc.oneof(fc.tuple(text), ...parts.filter((one) => one.optional).map(wordsOf));
  const extras = fc.array(fc.tuple(fc.nat(12), extra), { maxLength: 3 });
  return fc.tuple(sequence(parts), fc.oneof(fc.constant([]), extras)).map(([words, added]) => {
    const args = [...words];
    for (const [at, more] of added) args.splice(at, 0, ...more);
    return [...name.split('|'), ...args];
  });
}

/** Runs a call on keys of every name in it, and returns what it has looked up and changed. */
function keysUsedBy(runner: CommandRunner, { group }: CommandInfo, args: readonly string[]) {
  for (const key of new Set(args.slice(1))) {
    runner.db.delete(key);
    create(runner, group, key);
  }
  const touched = new Set<string>();
  const changed = new Set<string>();
  // Every access to a key first asks for its slot.
  const warmer = runner.db['expected'];
  const slotOf = warmer.slotOf.bind(warmer);
  warmer.slotOf = (key) => (touched.add(key), slotOf(key));
  const observer = { keyChanged: (_db: number, key: string) => void changed.add(key) };
  runner.keyspace.addKeyObserver(observer);
  runner.isWithinEntry = true;
  runner.raw(3, ...args);
  runner.isWithinEntry = false;
  runner.keyspace.removeKeyObserver(observer);
  Reflect.deleteProperty(warmer, 'slotOf');
  runner.keyspace.settle();
  return { touched, changed };
}

/** Whether a user may make a call who has every key that it names, but only these rules for one. */
function isAllowed(command: CommandInfo, args: readonly string[], key: string, rules: string[]) {
  const others = args.filter((word) => word !== key).map((word) => `~${literal(word)}`);
  const user = new User('u').changed(['+@all', ...others, ...rules], null);
  return (
    (check.denialOf(user, command, args) ?? check.optionDenialOf(user, command, args)) === null
  );
}

const literal = (word: string) => word.replaceAll(/[*[]/g, '\\$&');

describe('A command uses only keys whose permissions were checked', () => {
  const runner = new CommandRunner(dataCommands);
  // These name no keys, and are allowed or denied as a whole.
  const named = commands.filter(({ wholeDatabases }) => wholeDatabases === undefined);

  it.each(named.map((command) => [command.name, command] as const))('%s', async (_, command) => {
    let touches = 0;
    const hasMovingKeys = command.keys.some(({ type }) => type !== 'range');
    const property = fc.property(callsOf(command), (args) => {
      const { touched, changed } = keysUsedBy(runner, command, args);
      touches += touched.size;
      const unchecked = [...touched].filter((key) => isAllowed(command, args, key, []));
      const readOnly = (key: string) => isAllowed(command, args, key, [`%R~${literal(key)}`]);
      // As in Redis 8.8, reading with a group needs only the permission to read.
      const written = command.name === 'xreadgroup' ? [] : [...changed];
      expect([...unchecked, ...written.filter(readOnly)]).toEqual([]);
    });
    await fc.assert(property, { numRuns: hasMovingKeys ? 500 : 40 });
    expect(touches > 0).toBe(command.keys.length > 0);
  });
});
