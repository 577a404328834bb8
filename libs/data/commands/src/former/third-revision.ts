import { revision } from '@kiwi/keyspace';
import { countBits, findBit } from '../bitmap/bitcount.ts';
import { withFieldsLast } from '../hash/field-expiry/field-arguments.ts';
import { encodingOf } from '../table/value-types.ts';
import { expectingFieldsLast } from './field-options.ts';
import { rulesUpTo, withArguments } from './former-rule.ts';
import type { FormerRule } from './former-rule.ts';

function reordering(first: number, width: number): FormerRule {
  const reordered = (args: readonly string[]) => withFieldsLast(args, first, width);
  return (later) => ({ handler: withArguments(expectingFieldsLast(later), reordered) });
}

/** Up to the third revision, results follow Redis 7.2 and 7.4, not 8.8. */
export const upToThirdRevision = rulesUpTo(revision.third, {
  // These look at the key first, so they overlook wrong arguments if there is none.
  bitcount: () => ({ handler: countBits }),
  bitpos: () => ({ handler: findBit }),
  'hexpire hexpireat hpexpire hpexpireat': reordering(3, 1),
  hgetex: reordering(2, 1),
  hsetex: reordering(2, 2),
  // No hash is a `listpackex`.
  'object|encoding': () => ({
    handler({ db, encodingLimits }, [, , key = ''], reply) {
      const value = db.peek(key);
      reply.bulkOrNull(value === undefined ? null : encodingOf(value, encodingLimits));
    },
  }),
  // Redis 7.2 shares the objects of small integers, and reports the largest count for them.
  'object|refcount': () => ({
    handler({ db }, [, , key = ''], reply) {
      const value = db.peek(key);
      if (value === undefined) return reply.null();
      reply.integer(typeof value === 'number' && value >= 0 && value < 10_000 ? 2 ** 31 - 1 : 1);
    },
  }),
});
