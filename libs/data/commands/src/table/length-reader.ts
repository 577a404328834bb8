import type { ValueType } from '@kiwi/keyspace';
import { wrongType } from './command-error.ts';
import type { DataCommand } from './command.ts';

/** What HLEN, STRLEN and the like have in common. The record of a key on disk has their answer. */
export function lengthReader(type: ValueType): Pick<DataCommand, 'prefetch' | 'handler'> {
  return {
    prefetch: 'withoutValues',
    handler: ({ db }, args, reply) => {
      const length = db.lookupLength(args[1] as string, type);
      if (length === null) throw wrongType;
      reply.integer(length);
    },
  };
}
