import type { ReadonlyValue } from '@kiwi/keyspace';
import { CommandError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import type { DataCommand } from '../../table/command.ts';
import { containerOf, helpOf } from '../../table/container.ts';
import { genericCommand, keyAt } from '../../table/definition.ts';
import { encodingOf } from '../../table/value-types.ts';

const frequencyNotTracked = new CommandError(
  'ERR An LFU maxmemory policy is not selected, access frequency not tracked. ' +
    'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

const idleTimeNotTracked = new CommandError(
  'ERR An LFU maxmemory policy is selected, idle time not tracked. ' +
    'Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.',
);

const common = {
  syntax: 'key',
  arity: 3,
  flags: ['readonly'],
  keys: [keyAt(2, 'RO')],
  complexity: 'O(1)',
  tips: ['nondeterministic_output'],
  work: 'constant',
} as const satisfies Partial<DataCommand>;

/**
 * The value at the inspected key, or undefined when the key does not exist. Does not count as an
 * access.
 */
function inspected({ db }: CommandContext, args: readonly string[]): ReadonlyValue | undefined {
  return db.peek(args[2] as string);
}

const encoding = genericCommand({
  ...common,
  name: 'object|encoding',
  since: '2.2.3',
  summary: 'Returns the encoding that Redis would use for a value.',
  handler: (context, args, reply) => {
    const value = inspected(context, args);
    if (value === undefined) return reply.null();
    const name = encodingOf(value, context.encodingLimits);
    const isExtended = name === 'listpack' && hasFieldDeadlines(value);
    reply.bulk(isExtended ? 'listpackex' : name);
  },
});

function hasFieldDeadlines(value: ReadonlyValue): boolean {
  return typeof value === 'object' && value.type === 'hash' && value.expiring > 0;
}

const freq = genericCommand({
  ...common,
  name: 'object|freq',
  since: '4.0.0',
  summary: 'Returns how often a key was accessed, on a logarithmic scale.',
  isNodeSpecific: true,
  handler: (context, args, reply) => {
    const value = inspected(context, args);
    const frequency = context.db.accesses.frequency(args[2] as string);
    if (value === undefined) reply.null();
    else if (frequency === null) throw frequencyNotTracked;
    else reply.integer(frequency);
  },
});

const idletime = genericCommand({
  ...common,
  name: 'object|idletime',
  since: '2.2.3',
  summary: 'Returns the seconds since a key was last accessed on any node.',
  isNodeSpecific: true,
  handler: (context, args, reply) => {
    const { db } = context;
    if (inspected(context, args) === undefined) reply.null();
    else if (db.accesses.frequency(args[2] as string) !== null) throw idleTimeNotTracked;
    else reply.integer(Math.floor(db.accesses.idleMs(args[2] as string) / 1000));
  },
});

const refcount = genericCommand({
  ...common,
  name: 'object|refcount',
  since: '2.2.3',
  summary: 'Returns how many references Redis would hold to a value.',
  handler: (context, args, reply) => {
    if (inspected(context, args) === undefined) reply.null();
    else reply.integer(1);
  },
});

const lines = [
  'ENCODING <key>',
  '    Return the encoding that Redis would use for the value of <key>.',
  'FREQ <key>',
  '    Return how often <key> was accessed. Requires an LFU policy.',
  'IDLETIME <key>',
  '    Return the seconds since <key>, or a key of its slot, was accessed on this node.',
  'REFCOUNT <key>',
  '    Return the number of references to the value of <key>.',
];
const help = genericCommand(helpOf('object', '6.2.0', lines));

export const object: DataCommand = containerOf(
  {
    name: 'object',
    group: 'generic',
    since: '2.2.3',
    summary: 'Commands about the internal representation of values.',
  },
  [encoding, freq, help, idletime, refcount],
);
