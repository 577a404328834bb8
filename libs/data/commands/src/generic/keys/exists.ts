import { typeOf } from '@kiwi/keyspace';
import type { CommandHandler } from '../../table/command.ts';
import { allKeys, genericCommand, oneKey } from '../../table/definition.ts';

/** A key that is named twice counts twice. */
const countKeys: CommandHandler = ({ db }, args, reply) => {
  let found = 0;
  for (let i = 1; i < args.length; i++) {
    if (db.inspect(args[i] as string) !== undefined) found++;
  }
  reply.integer(found);
};

/** The same, but each lookup counts as an access. */
const touchKeys: CommandHandler = ({ db }, args, reply) => {
  let found = 0;
  for (let i = 1; i < args.length; i++) {
    if (db.lookup(args[i] as string) !== undefined) found++;
  }
  reply.integer(found);
};

export const exists = genericCommand({
  name: 'exists',
  syntax: 'key...',
  history: [['3.0.3', 'Accepts several keys.']],
  arity: -2,
  flags: ['readonly', 'fast'],
  keys: allKeys(1, 'RO'),
  since: '1.0.0',
  summary: 'Counts how many of the named keys exist.',
  complexity: 'O(N) where N is the number of keys.',
  tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
  work: 'constant',
  division: { width: 1, reply: 'count' },
  transactionRole: (args) => (args.length === 2 ? 'existence' : null),
  handler: countKeys,
});

/** `Database.idleMs` says what an access changes. */
export const touch = genericCommand({
  name: 'touch',
  syntax: 'key...',
  arity: -2,
  flags: ['readonly', 'fast'],
  keys: allKeys(1, 'RO'),
  since: '3.2.1',
  summary: 'Updates the access time of keys and returns how many exist.',
  complexity: 'O(N) where N is the number of keys.',
  tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
  work: 'constant',
  division: { width: 1, reply: 'count' },
  handler: touchKeys,
});

export const type = genericCommand({
  name: 'type',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO'),
  since: '1.0.0',
  summary: 'Returns the data type of a key.',
  complexity: 'O(1)',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const value = db.inspect(args[1] as string);
    reply.simple(value === undefined ? 'none' : typeOf(value));
  },
});
