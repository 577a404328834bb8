import {
  addExtendedFloats,
  compareExtendedFloats,
  encodeString,
  formatExtendedFloat,
  int64Max,
  largestExtendedFloat,
  negateExtendedFloat,
  parseExtendedFloat,
  parseInt64,
} from '@kiwi/datatypes';
import type { ExtendedFloat } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError, syntaxError } from '../table/command-error.ts';
import type { CommandContext } from '../table/command-context.ts';
import { deadlineArgument, setDeadlineOrDelete } from '../table/arguments.ts';
import type { ExpiryUnit } from '../table/arguments.ts';
import { oneKey, stringCommand } from '../table/definition.ts';
import { isExpiryUnit } from './extended-options.ts';
import { setEffect } from './set.ts';
import { storedStringAt, textOf } from './string-value.ts';

/** The numbers that INCREX counts in. */
interface Arithmetic<T> {
  readonly zero: T;
  readonly lowest: T;
  readonly highest: T;
  /** The key event of a change. */
  readonly event: string;
  /** The error for a change that is too large to be reported. */
  readonly overflow: CommandError;
  /** @param what names the number in an error */
  parse(text: string, what: string): T;
  compare(a: T, b: T): number;
  /** Null on overflow. */
  add(a: T, b: T): T | null;
  /** Null on overflow. */
  subtract(a: T, b: T): T | null;
  format(value: T): string;
  write(reply: ReplySink, value: T): void;
}

const inInt64 = (value: bigint) => (BigInt.asIntN(64, value) === value ? value : null);

const integers: Arithmetic<bigint> = {
  zero: 0n,
  lowest: -BigInt(int64Max) - 1n,
  highest: BigInt(int64Max),
  event: 'incrby',
  overflow: new CommandError('ERR applied increment would overflow'),
  parse: (text, what) => {
    const value = parseInt64(text);
    if (value === null) throw new CommandError(`ERR ${what} is not an integer or out of range`);
    return BigInt(value);
  },
  compare: (a, b) => Number(a - b),
  add: (a, b) => inInt64(a + b),
  subtract: (a, b) => inInt64(a - b),
  format: String,
  write: (reply, value) =>
    reply.integer(Number.isSafeInteger(Number(value)) ? Number(value) : value),
};

const floats: Arithmetic<ExtendedFloat> = {
  zero: { mantissa: 0n, exponent: 0 },
  lowest: negateExtendedFloat(largestExtendedFloat),
  highest: largestExtendedFloat,
  event: 'incrbyfloat',
  overflow: new CommandError('ERR applied increment would be Infinity'),
  parse: (text, what) => {
    const value = parseExtendedFloat(text);
    if (value === null) throw new CommandError(`ERR ${what} is not a valid float`);
    const finite = { value: 'value', Increment: 'BYFLOAT increment' }[what];
    if (finite !== undefined && value.exponent === Infinity)
      throw new CommandError(`ERR ${finite} cannot be Infinity`);
    return value;
  },
  compare: compareExtendedFloats,
  add: addExtendedFloats,
  subtract: (a, b) => addExtendedFloats(a, negateExtendedFloat(b)),
  format: formatExtendedFloat,
  write: (reply, value) => reply.double(formatExtendedFloat(value)),
};

/** The options of INCREX. The numbers stay text, because BYFLOAT may follow the bounds. */
export interface IncrexOptions {
  increment?: string;
  isFloat?: boolean;
  lowerBound?: string;
  upperBound?: string;
  saturates?: boolean;
  expiry?: { readonly unit: ExpiryUnit; readonly text: string };
  persists?: boolean;
  /** ENX: the deadline is only for a key that has none. */
  keepsDeadline?: boolean;
  /** The key must be missing, or must exist. */
  condition?: 'NX' | 'XX';
}

/** No option may be repeated. */
function increxOptions(args: readonly string[], rules: Revision): IncrexOptions {
  const options: IncrexOptions = {};
  let at = 2;
  const next = () => {
    if (at === args.length) throw syntaxError;
    return args[at++] as string;
  };
  const take = <Name extends keyof IncrexOptions>(name: Name, value: IncrexOptions[Name]) => {
    if (name in options) throw syntaxError;
    options[name] = value;
  };
  while (at < args.length) {
    const option = next().toUpperCase();
    if (option === 'BYINT' || option === 'BYFLOAT') {
      const text = next();
      take('increment', text);
      options.isFloat = option === 'BYFLOAT';
      // Redis reports a wrong increment before it reads on.
      (options.isFloat ? floats : integers).parse(text, 'Increment');
    } else if (option === 'LBOUND') take('lowerBound', next());
    else if (option === 'UBOUND') take('upperBound', next());
    else if (option === 'SATURATE') take('saturates', true);
    else if (option === 'PERSIST') take('persists', true);
    else if (option === 'ENX') take('keepsDeadline', true);
    else if (isExpiryUnit(option)) take('expiry', { unit: option, text: next() });
    else if (isCondition(option) && rules >= revision.seventh) take('condition', option);
    else throw syntaxError;
    if (options.persists && (options.expiry ?? options.keepsDeadline)) throw syntaxError;
  }
  return options;
}

const isCondition = (option: string) => option === 'NX' || option === 'XX';

const crossedBounds = new CommandError("ERR LBOUND can't be greater than UBOUND");
const noExpiration = new CommandError('ERR ENX flag requires an expiration');

export const increx = stringCommand({
  name: 'increx',
  syntax:
    'key [condition(NX | XX)@9.2.0] [increment(BYFLOAT float:double | BYINT integer:integer)] [SATURATE] ' +
    '[LBOUND lowerbound] [UBOUND upperbound] [expiration(EX seconds:integer ' +
    '| PX milliseconds:integer | EXAT unix-time-seconds:unix-time ' +
    '| PXAT unix-time-milliseconds:unix-time | PERSIST)] [ENX]',
  arity: -2,
  flags: ['write', 'denyoom', 'fast'],
  keys: oneKey('RW', 'access', 'update'),
  since: '8.8.0',
  revision: revision.second,
  revisionOf: (args) =>
    args.slice(2).some((word) => isCondition(word.toUpperCase()))
      ? revision.seventh
      : revision.second,
  summary: 'Adds to the number at a key within bounds, and sets its time to live.',
  complexity: 'O(1)',
  work: 'constant',
  handler: (context, args, reply) => {
    const options = increxOptions(args, context.keyspace.revision);
    if (options.isFloat) count(floats, context, args[1] as string, options, reply);
    else count(integers, context, args[1] as string, options, reply);
  },
});

/** Replies with the value after the call, and with the amount by which it has changed. */
function count<T>(
  numbers: Arithmetic<T>,
  context: CommandContext,
  key: string,
  options: IncrexOptions,
  reply: ReplySink,
): void {
  const { lowerBound, upperBound, expiry } = options;
  const increment = numbers.parse(options.increment ?? '1', 'Increment');
  const lowest = lowerBound === undefined ? numbers.lowest : numbers.parse(lowerBound, 'LBOUND');
  const highest = upperBound === undefined ? numbers.highest : numbers.parse(upperBound, 'UBOUND');
  if (numbers.compare(lowest, highest) > 0) throw crossedBounds;
  if (options.keepsDeadline && expiry === undefined) throw noExpiration;
  const deadlineMs = expiry && deadlineArgument(expiry.text, expiry.unit, context.nowMs, 'increx');
  const found = storedStringAt(context.db, key);
  const stored = found ?? 0;
  // A string in chunks is too long to be a number.
  const old = numbers.parse(typeof stored === 'object' ? '' : textOf(stored), 'value');

  const sum = numbers.add(old, increment);
  let bound: T | null = null;
  if (sum === null) bound = numbers.compare(increment, numbers.zero) > 0 ? highest : lowest;
  else if (numbers.compare(sum, highest) > 0) bound = highest;
  else if (numbers.compare(sum, lowest) < 0) bound = lowest;
  const isSkipped = options.condition === (found === undefined ? 'XX' : 'NX');
  const isRefused = isSkipped || (bound !== null && !options.saturates);
  const result = isRefused ? old : ((bound ?? sum) as T);
  const change = numbers.subtract(result, old);
  if (change === null) throw numbers.overflow;

  if (isRefused) context.effects?.replace();
  else store(context, key, numbers.format(result), numbers.event, { ...options, deadlineMs });
  reply.array(2);
  numbers.write(reply, result);
  numbers.write(reply, change);
}

function store(
  { db, effects }: CommandContext,
  key: string,
  text: string,
  event: string,
  options: IncrexOptions & { readonly deadlineMs: number | undefined },
): void {
  const isKept = options.keepsDeadline && db.has(key) && db.deadline(key) !== null;
  const deadlineMs = isKept ? undefined : options.deadlineMs;
  if (deadlineMs !== undefined && db.hasPassed(deadlineMs)) {
    if (db.delete(key)) db.notify('g', 'del', key);
    db.expiryCounts.keys++;
    effects?.replace(['DEL', key]);
    return;
  }
  // As in Redis, a float is stored as text, even when it is an integer.
  db.putKeepingTtl(key, options.isFloat ? text : encodeString(text));
  db.notify('$', event, key);
  if (deadlineMs !== undefined) setDeadlineOrDelete(db, key, deadlineMs);
  else if (options.persists && db.clearDeadline(key)) db.notify('g', 'persist', key);
  effects?.replace(setEffect(db, key, text));
}
