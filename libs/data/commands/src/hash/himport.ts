/**
 * A fieldset belongs to a connection, so the log cannot refer to it. The session puts the fields in
 * place of the fieldset's name before it submits HIMPORT SET. A script has fieldsets of its own.
 */
import { HashValue } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { reserveResult } from '../limits/reserving.ts';
import { CommandError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import type { DataCommand } from '../table/command.ts';
import { containerOf, helpOf } from '../table/container.ts';
import { hashCommand, keyAt } from '../table/definition.ts';
import { inCommands } from '../table/effects.ts';
import { Fieldsets } from '../table/fieldsets.ts';
import { hashAt } from './hash-at.ts';

const since = '8.10.0';
/** The position of the fieldset in HIMPORT SET. */
export const fieldsetAt = 3;

const noSuchFieldset = new CommandError('ERR no such fieldset');
const wrongValueCount = new CommandError('ERR value count does not match fieldset field count');

type FieldsetHandler = (fieldsets: Fieldsets, args: readonly string[], reply: ReplySink) => void;

/** The subcommands that change only fieldsets, by their full names. */
export const fieldsetHandlers: Readonly<Record<string, FieldsetHandler>> = {
  'himport|prepare': (fieldsets, args, reply) => {
    fieldsets.prepare(args[2] as string, args.slice(3));
    reply.ok();
  },
  'himport|discard': (fieldsets, args, reply) => reply.integer(fieldsets.discard(args[2])),
  'himport|discardall': (fieldsets, _, reply) => reply.integer(fieldsets.discard()),
};

function onFieldsets(
  described: Pick<DataCommand, 'name' | 'syntax' | 'arity' | 'summary'>,
  flags: DataCommand['flags'] = [],
) {
  const run = fieldsetHandlers[described.name] as FieldsetHandler;
  return hashCommand({
    ...described,
    flags,
    keys: [],
    since,
    complexity: 'O(N) where N is the number of fields or fieldsets.',
    tips: ['request_policy:all_shards'],
    work: 'constant',
    handler: (context, args, reply) => run((context.fieldsets ??= new Fieldsets()), args, reply),
  });
}

function fieldsOf(context: CommandContext, fieldset: string): readonly string[] {
  const encoded =
    context.isInScript === true ? (context.fieldsets?.find(fieldset) ?? '') : fieldset;
  if (context.unpaidWork !== undefined) context.unpaidWork += encoded.length;
  try {
    const fields: unknown = JSON.parse(encoded);
    if (Array.isArray(fields) && fields.every((field) => typeof field === 'string')) return fields;
  } catch {
    // A followed server has no session, so its call can have any text here.
  }
  throw noSuchFieldset;
}

const set = hashCommand({
  name: 'himport|set',
  syntax: 'key fieldset-name value...',
  arity: -5,
  flags: ['write', 'denyoom'],
  keys: [keyAt(2, 'OW', 'update')],
  since,
  summary: 'Creates or replaces a hash with the fields of a fieldset and these values.',
  complexity: 'O(N) where N is the number of fields.',
  work: 'constant',
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[2] as string;
    hashAt(db, key);
    const fields = fieldsOf(context, args[fieldsetAt] as string);
    const values = args.slice(fieldsetAt + 1);
    if (values.length !== fields.length) throw wrongValueCount;
    const pairs = fields.flatMap((field, i) => [field, values[i] as string]);
    const hash = HashValue.of(pairs, 0);
    // A script has paid only for the values.
    if (context.isInScript === true) reserveResult(context, key, hash);
    db.put(key, hash);
    db.notify('h', 'hset', key, fields);
    context.effects?.replaceAll([['DEL', key], ...inCommands(['HSET', key], pairs)]);
    reply.ok();
  },
});

const help = helpOf('himport', since, [
  'PREPARE <fieldset> <field> [<field> ...]',
  '    Defines a list of fields for this connection.',
  'SET <key> <fieldset> <value> [<value> ...]',
  '    Creates or replaces a hash with one value for each field.',
  'DISCARD <fieldset>',
  '    Removes a fieldset.',
  'DISCARDALL',
  '    Removes all fieldsets of this connection.',
]);

export const himport: DataCommand = {
  ...containerOf(
    { name: 'himport', group: 'hash', since, summary: 'Writes many hashes with the same fields.' },
    [
      onFieldsets(
        {
          name: 'himport|prepare',
          syntax: 'fieldset-name field...',
          arity: -4,
          summary: 'Defines a list of fields for this connection.',
        },
        ['denyoom'],
      ),
      set,
      onFieldsets({
        name: 'himport|discard',
        syntax: 'fieldset-name',
        arity: 3,
        summary: 'Removes a fieldset of this connection.',
      }),
      onFieldsets({
        name: 'himport|discardall',
        arity: 2,
        summary: 'Removes all fieldsets of this connection.',
      }),
      hashCommand(help),
    ],
  ),
  revision: revision.seventh,
};
