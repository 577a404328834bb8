import { parseInt64 } from '@kiwi/datatypes';
import type { Database, Keyspace } from '@kiwi/keyspace';
import { CommandError, notAnInteger, syntaxError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';

const indexMin = -(2 ** 31);
const indexMax = 2 ** 31 - 1;

const outOfRange = new CommandError('ERR DB index is out of range');
const notAnInt32 = new CommandError(
  `ERR value is out of range, value must between ${indexMin} and ${indexMax}`,
);

/** The error of COPY and MOVE when source and target are the same. */
export const sameObject = new CommandError('ERR source and destination objects are the same');

/** The database named by an argument of COPY or MOVE. */
export function databaseArgument(keyspace: Keyspace, text: string): Database {
  return databaseAt(keyspace, databaseIndex(text, notAnInteger, notAnInt32));
}

/**
 * Reads a 32-bit integer without checking that this database exists. Throws `notInteger` or
 * `notInt32`.
 */
function databaseIndex(text: string, notInteger: CommandError, notInt32: CommandError): number {
  const index = parseInt64(text);
  if (index === null) throw notInteger;
  if (index < indexMin || index > indexMax) throw notInt32;
  return Number(index);
}

/** Throws when the database does not exist. */
function databaseAt(keyspace: Keyspace, index: number): Database {
  const database = keyspace.databases[index];
  if (database === undefined) throw outOfRange;
  return database;
}

export const dbsize: DataCommand = {
  name: 'dbsize',
  arity: 1,
  flags: ['readonly', 'fast'],
  group: 'server',
  categories: ['keyspace', 'read', 'fast'],
  keys: [],
  since: '1.0.0',
  summary:
    'Returns the number of keys in the selected database, including expired ones that are not deleted yet.',
  complexity: 'O(1)',
  tips: ['request_policy:all_shards', 'response_policy:agg_sum'],
  work: 'constant',
  wholeDatabases: 'selected',
  isAddedUp: true,
  handler: ({ db }, _args, reply) => reply.integer(db.shownSize),
};

const invalidFirst = new CommandError('ERR invalid first DB index');
const invalidSecond = new CommandError('ERR invalid second DB index');

export const swapdb: DataCommand = {
  name: 'swapdb',
  syntax: 'index1:integer index2:integer',
  arity: 3,
  flags: ['write', 'fast'],
  group: 'server',
  categories: ['keyspace', 'write', 'fast', 'dangerous'],
  keys: [],
  since: '4.0.0',
  summary: 'Exchanges all keys of two databases.',
  complexity: 'O(1)',
  work: 'constant',
  wholeDatabases: 'named',
  databasesOf: (args) => args.slice(1),
  handler: ({ keyspace, capacity }, args, reply) => {
    const [, firstText = '', secondText = ''] = args;
    // As in Redis, both must be numbers before either is checked against the existing databases.
    const first = databaseIndex(firstText, invalidFirst, invalidFirst);
    const second = databaseIndex(secondText, invalidSecond, invalidSecond);
    keyspace.swap(databaseAt(keyspace, first).index, databaseAt(keyspace, second).index);
    capacity?.swap(first, second);
    reply.ok();
  },
};

/**
 * Whether the option is ASYNC, which affects the statistics. Apart from that, ASYNC and SYNC are
 * the same: keys are deleted at once, and the garbage collector frees their memory in the
 * background.
 */
function isAsync(args: readonly string[]): boolean {
  if (args.length === 1) return false;
  const option = (args[1] as string).toLowerCase();
  if (args.length > 2 || (option !== 'async' && option !== 'sync')) throw syntaxError;
  return option === 'async';
}

const flushing = {
  syntax: '[flush-type(ASYNC@4.0.0 | SYNC@6.2.0)]',
  history: [
    ['4.0.0', 'Accepts ASYNC.'],
    ['6.2.0', 'Accepts SYNC.'],
  ],
  arity: -1,
  flags: ['write'],
  group: 'server',
  categories: ['keyspace', 'write', 'slow', 'dangerous'],
  keys: [],
  since: '1.0.0',
  complexity: 'O(1); memory is freed in the background.',
  tips: ['request_policy:all_shards', 'response_policy:all_succeeded'],
  work: 'constant',
} as const;

export const flushdb: DataCommand = {
  ...flushing,
  name: 'flushdb',
  summary: 'Deletes all keys of the selected database.',
  wholeDatabases: 'selected',
  handler: ({ db, keyspace }, args, reply) => {
    if (isAsync(args)) keyspace.lazyFreedObjects += db.size;
    db.clear();
    reply.ok();
  },
};

export const flushall: DataCommand = {
  ...flushing,
  name: 'flushall',
  summary: 'Deletes all keys of all databases.',
  wholeDatabases: 'all',
  handler: ({ keyspace }, args, reply) => {
    if (isAsync(args)) {
      for (const { size } of keyspace.databases) keyspace.lazyFreedObjects += size;
    }
    keyspace.flushAll();
    reply.ok();
  },
};
