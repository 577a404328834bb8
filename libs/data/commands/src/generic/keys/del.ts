import { elementsOf } from '@kiwi/keyspace';
import type { CommandHandler } from '../../table/command.ts';
import { allKeys, genericCommand } from '../../table/definition.ts';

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
      const value = isLazy ? db.peek(key) : undefined;
      const isLarge = typeof value === 'object' && elementsOf(value) > freedAtOnceMax;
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
