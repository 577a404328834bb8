import type { CommandHandler } from '../../table/command.ts';
import { allKeys, genericCommand, oneKey } from '../../table/definition.ts';

/** A key that is named twice counts twice. */
const countKeys: CommandHandler = ({ db }, args, reply) => {
  let found = 0;
  for (let i = 1; i < args.length; i++) {
    if (db.inspect(args[i] as string)) found++;
  }
  reply.integer(found);
};

/** The same, but each lookup counts as an access. */
const touchKeys: CommandHandler = ({ db }, args, reply) => {
  let found = 0;
  for (let i = 1; i < args.length; i++) {
    if (db.touch(args[i] as string)) found++;
  }
  reply.integer(found);
};

const counting = {
  syntax: 'key...',
  arity: -2,
  flags: ['readonly', 'fast'],
  keys: allKeys(1, 'RO'),
  complexity: 'O(N) where N is the number of keys.',
  tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
  work: 'constant',
  division: { width: 1, reply: 'count' },
  prefetch: 'withoutValues',
} as const;

export const exists = genericCommand({
  ...counting,
  name: 'exists',
  history: [['3.0.3', 'Accepts several keys.']],
  since: '1.0.0',
  summary: 'Counts how many of the named keys exist.',
  transactionRole: (args) => (args.length === 2 ? 'existence' : null),
  handler: countKeys,
});

/** `Database.idleMs` says what an access changes. */
export const touch = genericCommand({
  ...counting,
  name: 'touch',
  since: '3.2.1',
  summary: 'Updates the access time of keys and returns how many exist.',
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
  prefetch: 'withoutValues',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    reply.simple(db.inspect(key) ? (db.typeOf(key) as string) : 'none');
  },
});

/**
 * Redis frees a collection of up to this many elements at once, because it is one piece of memory
 * there. UNLINK leaves larger ones to another thread.
 */
const freedAtOnceMax = 128;

function deletion({ isLazy }: { readonly isLazy: boolean }): CommandHandler {
  return ({ db, keyspace }, args, reply) => {
    let deleted = 0;
    for (let i = 1; i < args.length; i++) {
      const key = args[i] as string;
      const isLarge = isLazy && db.sizes.estimatedElements(key) > freedAtOnceMax;
      if (!db.delete(key)) continue;
      if (isLarge) keyspace.lazyFreedObjects++;
      deleted++;
      db.notify('g', 'del', key);
      keyspace.makeRoom();
    }
    reply.integer(deleted);
  };
}

export const del = genericCommand({
  name: 'del',
  syntax: 'key...',
  arity: -2,
  flags: ['write'],
  keys: allKeys(1, 'RM', 'delete'),
  since: '1.0.0',
  summary: 'Deletes keys and returns how many there were.',
  complexity: 'O(N) where N is the number of keys.',
  tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
  work: 'constant',
  division: { width: 1, reply: 'count' },
  prefetch: 'withoutValues',
  transactionRole: (args) => (args.length === 2 ? 'deletion' : null),
  handler: deletion({ isLazy: false }),
});

/**
 * Does the same as DEL, because the garbage collector frees all memory in the background. Only the
 * statistics differ.
 */
export const unlink = genericCommand({
  name: 'unlink',
  syntax: 'key...',
  arity: -2,
  flags: ['write', 'fast'],
  keys: allKeys(1, 'RM', 'delete'),
  since: '4.0.0',
  summary: 'Deletes keys and returns how many there were; memory is freed in the background.',
  complexity: 'O(1) for each key.',
  tips: ['request_policy:multi_shard', 'response_policy:agg_sum'],
  work: 'constant',
  division: { width: 1, reply: 'count' },
  prefetch: 'withoutValues',
  transactionRole: (args) => (args.length === 2 ? 'deletion' : null),
  handler: deletion({ isLazy: true }),
});
