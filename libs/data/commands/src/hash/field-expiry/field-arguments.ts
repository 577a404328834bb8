import { fieldDeadlineMax, int64Max } from '@kiwi/datatypes';
import type { Int64 } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import {
  integerArgument,
  integerArgumentBetween,
  invalidExpireTime,
} from '../../table/arguments.ts';
import { CommandError } from '../../table/command-error.ts';
import type { DataCommand } from '../../table/command.ts';

const fieldsMisplaced = new CommandError(
  'ERR Mandatory argument FIELDS is missing or not at the right position',
);
const countMismatch = new CommandError(
  'ERR The `numfields` parameter must match the number of arguments',
);
const countNotPositive = new CommandError('ERR Number of fields must be a positive integer');
export const fieldsRepeated = new CommandError('ERR FIELDS keyword specified multiple times');
const tooFewFields = new CommandError('ERR wrong number of arguments');
const invalidFieldCount = new CommandError('ERR invalid number of fields');
const negativeTime = new CommandError('ERR invalid expire time, must be >= 0');

/** A time argument of the HEXPIRE family. */
export interface FieldTime {
  readonly unitMs: 1 | 1000;
  /** Relative to the current time rather than to 1970. */
  readonly relative: boolean;
}

/** Reads `FIELDS count field...` from argument `at` to the end of the call. Returns the fields. */
export function fieldsClause(
  args: readonly string[],
  at: number,
  countError: CommandError = countNotPositive,
): readonly string[] {
  if (args[at]?.toLowerCase() !== 'fields') throw fieldsMisplaced;
  const count = positiveCount(args[at + 1] ?? '', countError);
  if (count !== args.length - at - 2) throw countMismatch;
  return args.slice(at + 2);
}

/**
 * Reads `FIELDS count item...` from argument `at` on, where options may follow. Returns the items.
 * @param width the number of items per field
 */
export function fieldsBlock(
  args: readonly string[],
  at: number,
  width: number,
  countError: CommandError = invalidFieldCount,
): readonly string[] {
  const end = at + 2 + width * shortCount(args[at + 1] ?? '', countError);
  if (end > args.length) throw tooFewFields;
  return args.slice(at + 2, end);
}

/** How the commands about the deadlines of fields read their arguments. */
export const fieldGrammar = {
  /** Works like {@link fieldsBlock}, for HGETEX and HSETEX. */
  items(args: Call, at: number, width: number, wrongCount: CommandError): Call {
    if (at + 1 === args.length) throw wrongCount;
    return fieldsBlock(args, at, width);
  },
  /** Redis prints the option as a C string, which ends at a NUL byte, without final line breaks. */
  unknown(text: string): CommandError {
    const [shown = ''] = text.split('\0', 1);
    let end = shown.length;
    while (/[\r\n]/.test(shown.charAt(end - 1))) end--;
    return new CommandError(`ERR unknown argument: ${shown.slice(0, end)}`);
  },
};

/** Reads a number of fields: a positive 64-bit integer. */
function positiveCount(text: string, error: CommandError): number {
  const count = integerArgument(text, error);
  if (count < 1 || count > int64Max) throw error;
  return Number(count);
}

/** The deadline of a time argument in Unix milliseconds. It may be in the past. */
export function fieldDeadline(
  time: Int64,
  { unitMs, relative }: FieldTime,
  nowMs: number,
  commandName: string,
): number {
  if (time < 0) throw negativeTime;
  const originMs = relative ? nowMs : 0;
  if (time > Math.floor(fieldDeadlineMax / unitMs)) throw invalidExpireTime(commandName);
  const deadlineMs = Number(time) * unitMs + originMs;
  if (deadlineMs > fieldDeadlineMax) throw invalidExpireTime(commandName);
  return deadlineMs;
}

/** The options of HGETEX and HSETEX that set a deadline. */
export const fieldTimes: Readonly<Record<string, FieldTime>> = {
  ex: { unitMs: 1000, relative: true },
  px: { unitMs: 1, relative: true },
  exat: { unitMs: 1000, relative: false },
  pxat: { unitMs: 1, relative: false },
};

/** Reads the field count of HGETEX and HSETEX. */
export function shortCount(text: string, error: CommandError = invalidFieldCount): number {
  return integerArgumentBetween(text, 1, 2 ** 31 - 1, error);
}

type Call = readonly string[];

const option = /^(?:f?[nx]x|gt|lt|[ep]x(?:at)?|keepttl|persist)$/i;

/**
 * Moves options that follow the fields in front of them. Without any, it returns the call itself.
 * @param first the position of the first option
 * @param width the number of arguments per field
 */
export function withFieldsLast(args: Call, first: number, width: number): Call {
  const start = args.findIndex((word, i) => i >= first && /^fields$/i.test(word));
  const count = Number(args[start + 1]);
  const end = start + 2 + width * count;
  if (start < 0 || count < 1 || !option.test(args[end] ?? '')) return args;
  return [...args.slice(0, start), ...args.slice(end), ...args.slice(start, end)];
}

/** Declares that options after the fields need the second revision. */
export function withOptionsAnywhere(
  command: DataCommand,
  first: number,
  width: number,
): DataCommand {
  return {
    ...command,
    revisionOf: (args) =>
      withFieldsLast(args, first, width) === args
        ? (command.revisionOf?.(args) ?? revision.first)
        : revision.second,
  };
}
