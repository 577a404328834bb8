import { revision } from '@kiwi/keyspace';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { integerArgument } from '../../table/arguments.ts';
import { syntaxError } from '../../table/command-error.ts';
import type { DataCommand } from '../../table/command.ts';

/**
 * MEMORY USAGE, the only subcommand of MEMORY that reads a key. SAMPLES is validated and ignored,
 * because the estimated size of every value is known.
 */
export const memoryUsage: DataCommand = {
  name: 'memory|usage',
  arity: -3,
  flags: ['readonly'],
  group: 'server',
  categories: ['read', 'slow'],
  keys: [{ type: 'range', first: 2, last: 2, step: 1, flags: ['RO'] }],
  syntax: 'key [SAMPLES count:integer]',
  since: '4.0.0',
  summary: 'Estimates how many bytes of memory a key takes with its value.',
  complexity: 'O(N) where N is the number of samples.',
  handler: ({ db, keyspace }, args, reply) => {
    checkSamples(args);
    const key = args[2] as string;
    const bytes = db.memoryOf(key);
    if (bytes === undefined) return reply.null();
    const ownShare = keyspace.revision >= revision.second ? historyBytes(db.peek(key)) : 0;
    reply.integer(Math.round(bytes - ownShare));
  },
};

/**
 * The share of a value's memory that depends on how this node holds it. A script must not see it.
 * Streams and long strings have none, because checkpoints keep their parts as they are.
 */
function historyBytes(value: ReadonlyValue | undefined): number {
  const hasForms = typeof value === 'object' && 'usageBytes' in value;
  return hasForms ? value.memoryBytes - value.usageBytes : 0;
}

function checkSamples(args: readonly string[]): void {
  for (let i = 3; i < args.length; i += 2) {
    const count = args[i + 1];
    if (args[i]?.toLowerCase() !== 'samples' || count === undefined) throw syntaxError;
    if (integerArgument(count) < 0) throw syntaxError;
  }
}
