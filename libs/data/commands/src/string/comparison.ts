import { xxh64 } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { perElement } from '../limits/work.ts';
import { wrongArgumentCount } from '../table/arguments.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { Work } from '../table/command.ts';
import { keyAt, oneKey, stringCommand } from '../table/definition.ts';
import { bytesOf, isString, storedStringAt, stringAt, textOf } from './string-value.ts';
import type { StoredString } from './string-value.ts';

const digestDigits = 16;

/** The XXH3 hash of a string, in hexadecimal digits. */
function digestOf(text: string): string {
  return xxh64(Buffer.from(text, 'latin1')).toString(16).padStart(digestDigits, '0');
}

export const digest = stringCommand({
  name: 'digest',
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  since: '8.4.0',
  revision: revision.second,
  summary: 'Returns a hash of the string at a key, for the conditions IFDEQ and IFDNE.',
  complexity: 'O(N) where N is the length of the string.',
  work: perElement(4),
  handler: ({ db }, args, reply) => {
    const text = stringAt(db, args[1] as string);
    reply.bulkOrNull(text === undefined ? null : digestOf(text));
  },
});

const comparisonForm = /^if(?:eq|ne|deq|dne)$/i;

const invalidDigest = new CommandError(
  `ERR must be exactly ${digestDigits} hexadecimal characters`,
);

/** A condition on the value that SET replaces or DELEX deletes. */
export interface Comparison {
  /** IFEQ, IFNE, IFDEQ or IFDNE, in upper case. */
  readonly name: string;
  /** A value, or the digest of one. */
  readonly operand: string;
}

export function isComparison(word: string): boolean {
  return comparisonForm.test(word);
}

/** Whether a value meets the condition. A missing value differs from everything. */
export function meets(value: StoredString | undefined, { name, operand }: Comparison): boolean {
  const isEqual =
    value !== undefined && (name.startsWith('IFD') ? hasDigest : hasText)(value, operand);
  return isEqual === name.endsWith('EQ');
}

function hasText(value: StoredString, text: string): boolean {
  return bytesOf(value) === text.length && textOf(value) === text;
}

function hasDigest(value: StoredString, digest: string): boolean {
  if (digest.length !== digestDigits) throw invalidDigest;
  return digestOf(textOf(value)) === digest.toLowerCase();
}

/** The hash that IFDEQ and IFDNE compute of the value. */
export const digestWork: Work = (context, args, command) => {
  const isHashed =
    args.length > 3 && args.some((arg) => arg.length === 5 && /^ifd(?:eq|ne)$/i.test(arg));
  return isHashed ? perElement(4)(context, args, command) : 0;
};

const notAString = new CommandError('ERR Key should be of string type if conditions are specified');
const unknownCondition = new CommandError('ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE');

const common = {
  flags: ['write', 'fast'],
  revision: revision.second,
} as const;

export const delex = stringCommand({
  ...common,
  name: 'delex',
  syntax:
    'key [condition(IFEQ ifeq-value | IFNE ifne-value | IFDEQ ifdeq-digest:integer ' +
    '| IFDNE ifdne-digest:integer)]',
  arity: -2,
  keys: [
    {
      ...keyAt(1, 'RW', 'delete', 'variable_flags'),
      flagsOf: (args) => [args.slice(2).some(isComparison) ? 'RW' : 'RM', 'delete'],
    },
  ],
  since: '8.4.0',
  summary: 'Deletes a key, if its string or the digest of that meets a condition.',
  complexity: 'O(N) where N is the length of the string.',
  work: digestWork,
  handler: (context, args, reply) => {
    if (args.length !== 2 && args.length !== 4) throw wrongArgumentCount('delex');
    const [, key = '', name, operand = ''] = args;
    const value = context.db.lookup(key);
    let isMet = value !== undefined;
    if (value !== undefined && name !== undefined) {
      if (!isString(value)) throw notAString;
      if (!isComparison(name)) throw unknownCondition;
      isMet = meets(value, { name: name.toUpperCase(), operand });
    }
    reply.integer(deleteIf(context, key, isMet));
  },
});

export const delifeq = stringCommand({
  ...common,
  name: 'delifeq',
  syntax: 'key value',
  arity: 3,
  keys: oneKey('RM', 'delete'),
  since: '9.0.0',
  summary: 'Deletes a key if it holds this string.',
  complexity: 'O(N) where N is the length of the string.',
  work: 'constant',
  handler: (context, [, key = '', operand = ''], reply) => {
    const isMet = meets(storedStringAt(context.db, key), { name: 'IFEQ', operand });
    reply.integer(deleteIf(context, key, isMet));
  },
});

/** Returns the number of deleted keys. */
function deleteIf({ db, effects }: CommandContext, key: string, isMet: boolean): number {
  if (!isMet) {
    effects?.replace();
    return 0;
  }
  db.delete(key);
  db.notify('g', 'del', key);
  effects?.replace(['DEL', key]);
  return 1;
}
