import {
  addExtendedFloats,
  addInt64,
  formatExtendedFloat,
  parseExtendedFloat,
  parseInt64,
} from '@kiwi/datatypes';
import { chargeScript } from '../limits/work-limit.ts';
import { unitsPerDigit } from '../limits/work.ts';
import { integerArgument, wrongArgumentCount } from '../table/arguments.ts';
import { CommandError, notAFloat } from '../table/command-error.ts';
import { hashCommand, oneKey } from '../table/definition.ts';
import { fieldEffects } from '../table/effects.ts';
import { fieldsOfPairs, hashAt, hashChanged, hashForWrite, setFields } from './hash-at.ts';

const firstField = 2;

const unpairedInHset = wrongArgumentCount('hset');
const unpairedInHmset = wrongArgumentCount('hmset');

const setting = {
  arity: -4,
  flags: ['write', 'denyoom', 'fast'],
  since: '2.0.0',
  work: 'constant',
} as const;

export const hset = hashCommand({
  ...setting,
  name: 'hset',
  syntax: 'key data{field value}...',
  history: [['4.0.0', 'Accepts several fields.']],
  keys: oneKey('RW', 'update'),
  summary: 'Sets fields of a hash and returns how many are new.',
  complexity: 'O(1) for each field.',
  handler: (context, args, reply) => {
    const { db } = context;
    if (args.length % 2 === 1) throw unpairedInHset;
    const key = args[1] as string;
    const added = setFields(context, key, args, firstField);
    if (db.hasListener) db.notify('h', 'hset', key, fieldsOfPairs(args, firstField));
    reply.integer(added);
  },
});

export const hmset = hashCommand({
  ...setting,
  name: 'hmset',
  syntax: 'key data{field value}...',
  deprecated: { since: '4.0.0', replacedBy: 'HSET' },
  keys: oneKey('RW', 'update'),
  summary: 'Sets fields of a hash. Prefer HSET, which returns the number of new fields.',
  complexity: 'O(N) where N is the number of fields.',
  handler: (context, args, reply) => {
    const { db } = context;
    if (args.length % 2 === 1) throw unpairedInHmset;
    const key = args[1] as string;
    setFields(context, key, args, firstField);
    if (db.hasListener) db.notify('h', 'hset', key, fieldsOfPairs(args, firstField));
    reply.ok();
  },
});

export const hsetnx = hashCommand({
  ...setting,
  name: 'hsetnx',
  syntax: 'key field value',
  arity: 4,
  keys: oneKey('RW', 'insert'),
  summary: 'Sets a field of a hash unless the field exists.',
  complexity: 'O(1)',
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    if (hashAt(db, key)?.has(args[firstField] as string)) return reply.integer(0);
    setFields(context, key, args, firstField);
    if (db.hasListener) db.notify('h', 'hset', key, fieldsOfPairs(args, firstField));
    reply.integer(1);
  },
});

/** Deletes the key with its last field, because a key never holds an empty hash. */
export const hdel = hashCommand({
  name: 'hdel',
  syntax: 'key field...',
  history: [['2.4.0', 'Accepts several fields.']],
  arity: -3,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'delete'),
  since: '2.0.0',
  summary: 'Deletes fields of a hash and returns how many there were.',
  complexity: 'O(N) where N is the number of fields to delete.',
  work: 'constant',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const fields = args.slice(2);
    const found = hashAt(db, key);
    const deleted: string[] = [];
    // The key counts as changed only when a field is deleted.
    if (found !== undefined && fields.some((field) => found.has(field))) {
      const hash = hashForWrite(db, key);
      for (const field of fields) {
        if (found.has(field) && hash?.delete(field)) deleted.push(field);
      }
      db.notify('h', 'hdel', key, deleted);
      if (hash !== undefined) hashChanged(db, key, hash);
    }
    reply.integer(deleted.length);
  },
});

const valueNotAnInteger = new CommandError('ERR hash value is not an integer');

const overflow = new CommandError('ERR increment or decrement would overflow');

export const hincrby = hashCommand({
  name: 'hincrby',
  syntax: 'key field increment:integer',
  arity: 4,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'access', 'update'),
  since: '2.0.0',
  summary: 'Adds to the integer in a field of a hash; a missing field counts as 0.',
  complexity: 'O(1)',
  work: 'constant',
  handler: (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    const field = args[2] as string;
    const increment = integerArgument(args[3] as string);
    const value = parseInt64(hashAt(db, key)?.get(field) ?? '0');
    if (value === null) throw valueNotAnInteger;
    const sum = addInt64(value, increment);
    if (sum === null) throw overflow;
    setFields(context, key, [field, String(sum)], 0, true);
    db.notify('h', 'hincrby', key, [field]);
    reply.integer(sum);
  },
});

const valueNotAFloat = new CommandError('ERR hash value is not a float');

const incrementNotFinite = new CommandError('ERR value is NaN or Infinity');

const sumNotFinite = new CommandError('ERR increment would produce NaN or Infinity');

export const hincrbyfloat = hashCommand({
  name: 'hincrbyfloat',
  syntax: 'key field increment:double',
  arity: 4,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'access', 'update'),
  since: '2.6.0',
  summary: 'Adds to the number in a field of a hash; a missing field counts as 0.',
  complexity: 'O(1)',
  work: 'constant',
  handler: (context, args, reply) => {
    const { db, effects } = context;
    const [, key = '', field = '', text = ''] = args;
    const increment = parseExtendedFloat(text);
    if (increment === null) throw notAFloat;
    if (increment.exponent === Infinity) throw incrementNotFinite;
    const value = parseExtendedFloat(hashAt(db, key)?.get(field) ?? '0');
    if (value === null) throw valueNotAFloat;
    const sum = addExtendedFloats(value, increment);
    if (sum === null) throw sumNotFinite;
    const result = formatExtendedFloat(sum);
    chargeScript(context, unitsPerDigit * result.length);
    setFields(context, key, [field, result], 0, true);
    db.notify('h', 'hincrbyfloat', key, [field]);
    effects?.replace(['HSET', key, field, result], ...fieldEffects(db, key, [field]));
    reply.bulk(result);
  },
});
