import type { DataCommand } from '../table/command.ts';
import { insufficientMemory } from './reserving.ts';

/**
 * These writes lack the flag `denyoom`, as in Redis, but each call can add a little: a consumer, a
 * longer name, or a value that is no longer packed. A full node accepts them, so that queues drain,
 * until they have used up its working memory too.
 */
const slowlyGrowing = new Set([
  'hgetex',
  'rename',
  'renamenx',
  'smove',
  'xautoclaim',
  'xcfgset',
  'xclaim',
  'xnack',
  'xreadgroup',
  'json.numincrby',
  'json.nummultby',
  'json.numpowby',
]);

/** Lets a write ask for room before its handler runs, if its declaration says enough. */
export function reservingMemory(command: DataCommand): DataCommand {
  const { name, demandOf, flags, handler } = command;
  if (demandOf !== undefined && flags.includes('write')) {
    return {
      ...command,
      handler(context, args, reply) {
        const { bytes } = demandOf(context.db, args);
        if (bytes > 0) context.capacity?.reserve(context.db, args[1] as string, bytes);
        handler(context, args, reply);
      },
    };
  }
  if (!slowlyGrowing.has(name)) return command;
  return {
    ...command,
    handler(context, args, reply) {
      const { capacity, blocking, isRepeating } = context;
      const isUsedUp = capacity?.fits(1) === false;
      if (isUsedUp && blocking?.isRetry !== true && isRepeating !== true) throw insufficientMemory;
      handler(context, args, reply);
    },
  };
}
