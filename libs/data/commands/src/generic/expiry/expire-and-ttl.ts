import { fitInt64, int64Max, int64Min } from '@kiwi/datatypes';
import type { Int64 } from '@kiwi/datatypes';
import { integerArgument, invalidExpireTime, setDeadlineOrDelete } from '../../table/arguments.ts';
import { CommandError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import type { CommandHandler } from '../../table/command.ts';
import { genericCommand, oneKey } from '../../table/definition.ts';
import { deadlineEffect } from '../../table/effects.ts';

/** When EXPIRE and its variants may set a deadline. */
interface ExpireCondition {
  nx: boolean;
  xx: boolean;
  gt: boolean;
  lt: boolean;
}

const incompatibleWithNx = new CommandError(
  'ERR NX and XX, GT or LT options at the same time are not compatible',
);
const greaterAndLess = new CommandError(
  'ERR GT and LT options at the same time are not compatible',
);
const always: Readonly<ExpireCondition> = { nx: false, xx: false, gt: false, lt: false };

/** Reads the options after the time, `[NX | XX | GT | LT ...]`. */
function expireCondition(args: readonly string[]): Readonly<ExpireCondition> {
  if (args.length === 3) return always;
  const condition = { ...always };
  for (let i = 3; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    if (!isOption(option)) throw unsupportedOption(args[i] as string);
    condition[option] = true;
  }
  const { nx, xx, gt, lt } = condition;
  if (nx && (xx || gt || lt)) throw incompatibleWithNx;
  if (gt && lt) throw greaterAndLess;
  return condition;
}

/**
 * Whether a key with this deadline may get the new one. Null means no deadline, which counts as
 * infinitely late.
 */
function allowsDeadline(
  condition: Readonly<ExpireCondition>,
  currentMs: number | null,
  deadlineMs: number,
): boolean {
  const { nx, xx, gt, lt } = condition;
  if (currentMs === null) return !xx && !gt;
  if (nx || (gt && deadlineMs <= currentMs)) return false;
  return !lt || deadlineMs < currentMs;
}

function isOption(option: string): option is keyof ExpireCondition {
  return Object.hasOwn(always, option);
}

/** Redis prints the option as a C string, which ends at a NUL byte. */
function unsupportedOption(option: string): CommandError {
  return new CommandError(`ERR Unsupported option ${option.split('\0', 1)[0]}`);
}

interface TimeArgument {
  readonly unitMs: 1 | 1000;
  /** Relative to the current time rather than to 1970. */
  readonly relative: boolean;
}

/**
 * The deadline of a time argument in Unix milliseconds. It may be in the past. Exact up to 2^53 ms
 * (the year 287396), rounded above. Null when it overflows 64 bits.
 */
function deadlineOf(
  time: Int64,
  { unitMs, relative }: TimeArgument,
  context: CommandContext,
): number | null {
  const originMs = relative ? context.nowMs : 0;
  const deadlineMs = Number(time) * unitMs + originMs;
  if (Number.isSafeInteger(deadlineMs)) return deadlineMs;
  const timeMs = BigInt(time) * BigInt(unitMs);
  const exactMs = timeMs + BigInt(originMs);
  return timeMs < int64Min || exactMs > int64Max ? null : Number(exactMs);
}

/** Sets a deadline if the condition allows it. A deadline that has passed deletes the key. */
function expireHandler(name: string, argument: TimeArgument): CommandHandler {
  const invalidTime = invalidExpireTime(name);
  return (context, args, reply) => {
    const { db } = context;
    const key = args[1] as string;
    const condition = expireCondition(args);
    const deadlineMs = deadlineOf(integerArgument(args[2] as string), argument, context);
    if (deadlineMs === null) throw invalidTime;
    const isAllowed =
      condition === always || allowsDeadline(condition, db.deadline(key), deadlineMs);
    if (!isAllowed || !db.has(key)) {
      reply.integer(0);
      return;
    }
    setDeadlineOrDelete(db, key, deadlineMs);
    context.effects?.replace(deadlineEffect(db, key));
    reply.integer(1);
  };
}

const setsDeadline = {
  arity: -3,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  complexity: 'O(1)',
  changesOnlyDeadline: true,
  work: 'constant',
  prefetch: 'withoutValues',
} as const;

export const expire = genericCommand({
  ...setsDeadline,
  name: 'expire',
  syntax: 'key seconds:integer [condition(NX | XX | GT | LT)@7.0.0]',
  history: [['7.0.0', 'Accepts NX, XX, GT and LT.']],
  since: '1.0.0',
  summary: 'Sets the time to live of a key in seconds.',
  transactionRole: (args) => (args.length === 3 ? 'expiry' : null),
  handler: expireHandler('expire', { unitMs: 1000, relative: true }),
});

export const pexpire = genericCommand({
  ...setsDeadline,
  name: 'pexpire',
  syntax: 'key milliseconds:integer [condition(NX | XX | GT | LT)@7.0.0]',
  history: [['7.0.0', 'Accepts NX, XX, GT and LT.']],
  since: '2.6.0',
  summary: 'Sets the time to live of a key in milliseconds.',
  transactionRole: (args) => (args.length === 3 ? 'expiry' : null),
  handler: expireHandler('pexpire', { unitMs: 1, relative: true }),
});

export const expireat = genericCommand({
  ...setsDeadline,
  name: 'expireat',
  syntax: 'key unix-time-seconds:unix-time [condition(NX | XX | GT | LT)@7.0.0]',
  history: [['7.0.0', 'Accepts NX, XX, GT and LT.']],
  since: '1.2.0',
  summary: 'Sets the Unix time in seconds at which a key expires.',
  transactionRole: (args) => (args.length === 3 ? 'expiry' : null),
  handler: expireHandler('expireat', { unitMs: 1000, relative: false }),
});

export const pexpireat = genericCommand({
  ...setsDeadline,
  name: 'pexpireat',
  syntax: 'key unix-time-milliseconds:unix-time [condition(NX | XX | GT | LT)@7.0.0]',
  history: [['7.0.0', 'Accepts NX, XX, GT and LT.']],
  since: '2.6.0',
  summary: 'Sets the Unix time in milliseconds at which a key expires.',
  transactionRole: (args) => (args.length === 3 ? 'expiry' : null),
  handler: expireHandler('pexpireat', { unitMs: 1, relative: false }),
});

export const persist = genericCommand({
  name: 'persist',
  syntax: 'key',
  arity: 2,
  flags: ['write', 'fast'],
  keys: oneKey('RW', 'update'),
  since: '2.2.0',
  summary: 'Removes the time to live of a key.',
  complexity: 'O(1)',
  work: 'constant',
  changesOnlyDeadline: true,
  prefetch: 'withoutValues',
  handler: ({ db }, args, reply) => {
    const key = args[1] as string;
    const hadDeadline = db.clearDeadline(key);
    if (hadDeadline) db.notify('g', 'persist', key);
    reply.integer(hadDeadline ? 1 : 0);
  },
});

const noKey = -2;
const noDeadline = -1;

/**
 * Replies with the result of `measure`, with -1 for a key without a deadline, and with -2 when the
 * key does not exist.
 */
function deadlineReader(measure: (deadlineMs: number, nowMs: number) => number): CommandHandler {
  return ({ db, nowMs }, args, reply) => {
    const key = args[1] as string;
    if (!db.inspect(key)) return reply.integer(noKey);
    const deadlineMs = db.deadline(key);
    reply.integer(deadlineMs === null ? noDeadline : asInt64(measure(deadlineMs, nowMs)));
  };
}

/** Rounded to the nearest second, as in Redis. */
function seconds(ms: number): number {
  return Math.floor((ms + 500) / 1000);
}

/**
 * Deadlines above 2^53 are rounded, possibly up to 2^63, which is one more than the largest
 * integer.
 */
function asInt64(value: number): Int64 {
  return Number.isSafeInteger(value) ? value : (fitInt64(BigInt(value)) ?? int64Max);
}

const readsDeadline = {
  syntax: 'key',
  arity: 2,
  flags: ['readonly', 'fast'],
  keys: oneKey('RO', 'access'),
  complexity: 'O(1)',
  work: 'constant',
  prefetch: 'withoutValues',
} as const;

export const ttl = genericCommand({
  ...readsDeadline,
  name: 'ttl',
  history: [['2.8.0', 'Returns -2 for a key that does not exist.']],
  since: '1.0.0',
  summary: 'Returns the time to live of a key in seconds.',
  tips: ['nondeterministic_output'],
  handler: deadlineReader((deadlineMs, nowMs) => seconds(deadlineMs - nowMs)),
});

export const pttl = genericCommand({
  ...readsDeadline,
  name: 'pttl',
  history: [['2.8.0', 'Returns -2 for a key that does not exist.']],
  since: '2.6.0',
  summary: 'Returns the time to live of a key in milliseconds.',
  tips: ['nondeterministic_output'],
  handler: deadlineReader((deadlineMs, nowMs) => deadlineMs - nowMs),
});

export const expiretime = genericCommand({
  ...readsDeadline,
  name: 'expiretime',
  since: '7.0.0',
  summary: 'Returns the Unix time in seconds at which a key expires.',
  handler: deadlineReader((deadlineMs) => seconds(deadlineMs)),
});

export const pexpiretime = genericCommand({
  ...readsDeadline,
  name: 'pexpiretime',
  since: '7.0.0',
  summary: 'Returns the Unix time in milliseconds at which a key expires.',
  handler: deadlineReader((deadlineMs) => deadlineMs),
});
