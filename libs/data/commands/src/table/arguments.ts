import { int64Max, parseDouble, parseInt64 } from '@kiwi/datatypes';
import type { Int64 } from '@kiwi/datatypes';
import type { Database } from '@kiwi/keyspace';
import { CommandError, notAFloat, notAnInteger } from './command-error.ts';
import type { DataCommand } from './command.ts';

/** Reads a 64-bit integer argument; throws `error` for anything else. */
export function integerArgument(text: string, error: CommandError = notAnInteger): Int64 {
  const value = parseInt64(text);
  if (value === null) throw error;
  return value;
}

/** Reads an integer within a range. Throws `error` for anything else. */
export function integerArgumentBetween(
  text: string,
  min: number,
  max: number,
  error: CommandError = notAnInteger,
): number {
  const value = parseInt64(text);
  if (typeof value !== 'number' || value < min || value > max) throw error;
  return value;
}

/** Reads a double, including infinities. */
export function doubleArgument(text: string, error: CommandError = notAFloat): number {
  const value = parseDouble(text);
  if (value === null) throw error;
  return value;
}

/**
 * The error for a number of arguments that the arity allows but the command does not, such as MSET
 * with a key without a value.
 */
export function wrongArgumentCount(commandName: string): CommandError {
  return new CommandError(`ERR wrong number of arguments for '${commandName}' command`);
}

export function invalidExpireTime(commandName: string): CommandError {
  return new CommandError(`ERR invalid expire time in '${commandName}' command`);
}

const notPositive = new CommandError('ERR value is out of range, must be positive');

/** Reads a non-negative count. It need not be exact above 2^53. */
export function countArgument(text: string): number {
  const value = integerArgument(text, notPositive);
  if (value < 0 || value > int64Max) throw notPositive;
  return Number(value);
}

/** Relative seconds and milliseconds, absolute Unix seconds and milliseconds. */
export type ExpiryUnit = 'EX' | 'PX' | 'EXAT' | 'PXAT';

/**
 * The deadline in Unix milliseconds of a time argument of the SET family. Zero, negative times and
 * times that overflow 64 bits throw `invalid expire time`. The result is exact up to 2^53 ms (the
 * year 287396), and rounded above.
 */
export function deadlineArgument(
  text: string,
  unit: ExpiryUnit,
  nowMs: number,
  commandName: string,
): number {
  const time = integerArgument(text);
  if (time <= 0) throw invalidExpireTime(commandName);
  const inSeconds = unit === 'EX' || unit === 'EXAT';
  const originMs = unit === 'EX' || unit === 'PX' ? nowMs : 0;
  const deadlineMs = Number(time) * (inSeconds ? 1000 : 1) + originMs;
  if (Number.isSafeInteger(deadlineMs)) return deadlineMs;
  const exactMs = BigInt(time) * (inSeconds ? 1000n : 1n) + BigInt(originMs);
  if (exactMs > int64Max) throw invalidExpireTime(commandName);
  return Number(exactMs);
}

/**
 * Sets the deadline (Unix milliseconds) of an existing key. A deadline that has passed deletes the
 * key.
 */
export function setDeadlineOrDelete(db: Database, key: string, deadlineMs: number): void {
  if (db.hasPassed(deadlineMs)) {
    db.delete(key);
    db.notify('g', 'del', key);
  } else {
    db.setDeadline(key, deadlineMs);
    db.notify('g', 'expire', key);
  }
}

const timeoutNotAFloat = new CommandError('ERR timeout is not a float or out of range');
const isNegative = new CommandError('ERR timeout is negative');
const isTooLarge = new CommandError('ERR timeout is out of range');

/**
 * Reads the time-out of a blocking command, given in seconds with fractions. Returns milliseconds;
 * 0 means none.
 */
export function timeoutArgument(text: string): number {
  const seconds = parseDouble(text);
  if (seconds === null || Number.isNaN(seconds)) throw timeoutNotAFloat;
  if (seconds < 0) throw isNegative;
  const timeoutMs = Math.ceil(seconds * 1000);
  if (timeoutMs > Number.MAX_SAFE_INTEGER) throw isTooLarge;
  return timeoutMs;
}

/**
 * The maximum waiting time of a blocking command in ms, read from its arguments without running it.
 * Null when it may wait forever, or when its arguments are invalid.
 */
export function waitTimeoutOf(command: DataCommand, args: readonly string[]): number | null {
  try {
    const timeoutMs = timeoutOf(command, args);
    return timeoutMs > 0 ? timeoutMs : null;
  } catch (error) {
    if (error instanceof CommandError) return null;
    throw error;
  }
}

/** The call for the rest of a wait of which this much has passed. */
export function withRestOfWait(
  command: DataCommand,
  args: readonly string[],
  waitedMs: number,
): readonly string[] {
  const timeoutMs = waitTimeoutOf(command, args);
  if (timeoutMs === null || waitedMs < 1) return args;
  const restMs = Math.max(1, Math.ceil(timeoutMs - waitedMs));
  const rest = command.group === 'stream' ? String(restMs) : (restMs / 1000).toFixed(3);
  return args.with(placeOfTimeout(command, args), rest);
}

function timeoutOf(command: DataCommand, args: readonly string[]): number {
  const place = placeOfTimeout(command, args);
  if (command.group !== 'stream') return timeoutArgument(args[place] ?? '');
  return place === 0 ? 0 : Number(integerArgument(args[place] ?? ''));
}

/** For a stream, the time-out follows BLOCK. 0: there is none. */
function placeOfTimeout({ group, timeoutAt }: DataCommand, args: readonly string[]): number {
  if (group === 'stream') return args.findIndex((arg) => arg.toLowerCase() === 'block') + 1;
  return timeoutAt ?? args.length - 1;
}

const memoryUnits = new Map(
  Object.entries({ '': 1, b: 1, k: 1e3, kb: 2 ** 10, m: 1e6, mb: 2 ** 20, g: 1e9, gb: 2 ** 30 }),
);

/**
 * Reads a number of bytes with an optional memory unit of Redis (1k = 1000, 1kb = 1024 …). Null for
 * any other text.
 */
export function parseMemoryValue(text: string): number | null {
  const match = /^(\d{1,15})([a-z]{0,2})$/i.exec(text);
  const unit = memoryUnits.get((match?.[2] ?? '').toLowerCase());
  return match === null || unit === undefined ? null : Number(match[1]) * unit;
}
