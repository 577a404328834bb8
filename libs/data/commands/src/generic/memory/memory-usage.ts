import { integerArgument } from '../../table/arguments.ts';
import { syntaxError } from '../../table/command-error.ts';
import type { DataCommand } from '../../table/command.ts';
import { keyAt } from '../../table/definition.ts';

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
  keys: [keyAt(2, 'RO')],
  syntax: 'key [SAMPLES count:integer]',
  since: '4.0.0',
  summary: 'Estimates how many bytes of memory a key takes with its value.',
  complexity: 'O(N) where N is the number of samples.',
  work: 'constant',
  handler: ({ db, keyspace }, args, reply) => {
    checkSamples(args);
    const bytes = db.sizes.memoryOf(args[2] as string, keyspace.revision);
    if (bytes === undefined) reply.null();
    else reply.integer(bytes);
  },
};

function checkSamples(args: readonly string[]): void {
  for (let i = 3; i < args.length; i += 2) {
    const count = args[i + 1];
    if (args[i]?.toLowerCase() !== 'samples' || count === undefined) throw syntaxError;
    if (integerArgument(count) < 0) throw syntaxError;
  }
}
