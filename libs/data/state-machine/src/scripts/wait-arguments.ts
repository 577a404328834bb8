import { CommandError, integerArgument } from '@kiwi/commands';

const timeoutNotAnInteger = new CommandError('ERR timeout is not an integer or out of range');
const timeoutNegative = new CommandError('ERR timeout is negative');
const localOutOfRange = new CommandError('ERR value is out of range, value must between 0 and 1');
const outOfRange = new CommandError('ERR value is out of range, must be positive');

/** What WAIT or WAITAOF waits for. */
export interface WaitRequest {
  /** The number of other nodes. */
  readonly wanted: number;
  readonly timeoutMs: number;
}

/** @throws CommandError */
export function waitArguments([, wanted = '', timeout = '']: readonly string[]): WaitRequest {
  return { wanted: Number(integerArgument(wanted)), timeoutMs: timeoutOf(timeout) };
}

/** @throws CommandError */
export function waitAofArguments(args: readonly string[]): WaitRequest {
  const local = integerArgument(args[1] ?? '');
  if (local < 0 || local > 1) throw localOutOfRange;
  const wanted = Number(integerArgument(args[2] ?? ''));
  if (wanted < 0) throw outOfRange;
  return { wanted, timeoutMs: timeoutOf(args[3] ?? '') };
}

function timeoutOf(text: string): number {
  const timeoutMs = integerArgument(text, timeoutNotAnInteger);
  if (timeoutMs < 0) throw timeoutNegative;
  return Number(timeoutMs);
}
