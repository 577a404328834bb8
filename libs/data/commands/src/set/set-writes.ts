import { int64Max } from '@kiwi/datatypes';
import type { ReadonlySetValue } from '@kiwi/datatypes';
import { checkDraws, checkRandomCount } from '../limits/gathering.ts';
import { distinctPositions, randomCount, randomPositions } from '../random/random-picks.ts';
import { integerArgument } from '../table/arguments.ts';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { keyAt, oneKey, setCommand } from '../table/definition.ts';
import { addMembers, removeMembers, setAt, setForWrite } from './set-at.ts';

const firstMember = 2;

export const sadd = setCommand({
  name: 'sadd',
  syntax: 'key member...',
  arity: -3,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'insert'),
  since: '1.0.0',
  summary: 'Adds members to a set and returns how many are new.',
  complexity: 'O(1) for each member.',
  history: [['2.4.0', 'Accepts several members.']],
  work: 'constant',
  handler: ({ db }, args, reply) => {
    reply.integer(addMembers(db, args[1] as string, args, firstMember));
  },
});

/** Deletes the key with its last member, because a key never holds an empty set. */
export const srem = setCommand({
  name: 'srem',
  syntax: 'key member...',
  arity: -3,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'delete'),
  since: '1.0.0',
  summary: 'Removes members from a set and returns how many were removed.',
  complexity: 'O(N) where N is the number of members to take out.',
  history: [['2.4.0', 'Accepts several members.']],
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const found = setAt(db, key);
    // The key counts as changed only when a member is removed.
    const members = found === undefined ? [] : args.slice(firstMember).filter((m) => found.has(m));
    reply.integer(members.length === 0 ? 0 : removeMembers(db, key, members));
  },
});

export const smove = setCommand({
  name: 'smove',
  syntax: 'source#0 destination#1 member',
  arity: 4,
  flags: ['write', 'fast'],
  keys: [keyAt(1, 'RW', 'access', 'delete'), keyAt(2, 'RW', 'insert')],
  since: '1.0.0',
  summary: 'Moves a member from a set to another.',
  complexity: 'O(1)',
  work: 'constant',
  grownKeysOf: (args) => args.slice(2, 3),
  handler: ({ db }, args, reply) => {
    const [, source = '', target = '', member = ''] = args;
    const from = setAt(db, source);
    const isThere = from?.has(member) === true;
    if (from !== undefined) setAt(db, target);
    if (isThere && source !== target) {
      removeMembers(db, source, [member]);
      addMembers(db, target, args, args.length - 1);
    }
    reply.integer(isThere ? 1 : 0);
  },
});

const notPositive = new CommandError('ERR value is out of range, must be positive');

function randomMember(set: ReadonlySetValue, random: number): string {
  return set.at(Math.floor(random * set.size)) as string;
}

/** Removes `count` random members from an existing set. */
function popMembers(
  context: CommandContext,
  key: string,
  found: ReadonlySetValue,
  count: number,
): string[] {
  const { db } = context;
  checkRandomCount(context, key, found, count);
  if (count >= found.size) {
    const all = [...found.members()];
    db.notify('s', 'spop', key);
    db.delete(key);
    db.notify('g', 'del', key);
    return all;
  }
  const set = setForWrite(db, key);
  const popped: string[] = [];
  while (set !== undefined && popped.length < count) {
    const member = randomMember(set, context.random());
    set.delete(member);
    popped.push(member);
  }
  if (count > 0) db.notify('s', 'spop', key);
  return popped;
}

/**
 * The entry's random numbers and the positions of the members select the members. Both are the same
 * on every node.
 */
export const spop = setCommand({
  name: 'spop',
  syntax: 'key [count:integer@3.2.0]',
  history: [['3.2.0', 'Accepts a count.']],
  arity: -2,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'access', 'delete'),
  since: '1.0.0',
  summary: 'Removes and returns random members of a set.',
  complexity: 'O(1), or O(N) with a count where N is that count.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const [, key = '', countText] = args;
    if (args.length > 3) throw syntaxError;
    if (countText === undefined) {
      const set = setAt(context.db, key);
      const member = set === undefined ? null : randomMember(set, context.random());
      if (member !== null) {
        removeMembers(context.db, key, [member], 'spop');
        context.effects?.replace(['SREM', key, member]);
      }
      reply.bulkOrNull(member);
      return;
    }
    const count = integerArgument(countText, notPositive);
    if (count < 0 || count > int64Max) throw notPositive;
    const set = setAt(context.db, key);
    const popped = set === undefined ? [] : popMembers(context, key, set, Number(count));
    if (popped.length > 0) context.effects?.replace(['SREM', key, ...popped]);
    reply.set(popped.length);
    for (const member of popped) reply.bulk(member);
  },
});

export const srandmember = setCommand({
  name: 'srandmember',
  syntax: 'key [count:integer@2.6.0]',
  history: [['2.6.0', 'Accepts a count.']],
  arity: -2,
  flags: ['readonly'],
  keys: oneKey('RO', 'access'),
  since: '1.0.0',
  summary: 'Returns random members of a set.',
  complexity: 'O(1), or O(N) with a count where N is the number of members returned.',
  tips: ['nondeterministic_output'],
  work: 'constant',
  handler: (context, args, reply) => {
    const [, key = '', countText] = args;
    if (args.length > 3) throw syntaxError;
    const random = () => context.random();
    if (countText === undefined) {
      const set = setAt(context.db, key);
      reply.bulkOrNull(set?.at(Math.floor(random() * set.size)));
      return;
    }
    const { count, repeat } = randomCount(countText);
    const set = setAt(context.db, key);
    if (set !== undefined) checkDraws(context, key, set, { count, repeat });
    const size = set?.size ?? 0;
    let positions: readonly number[] = [];
    if (size > 0 && repeat) positions = randomPositions(count, size, random);
    else if (size > 0) positions = distinctPositions(Math.min(count, size), size, random);
    reply.array(positions.length);
    for (const position of positions) reply.bulk(set?.at(position) as string);
  },
});
