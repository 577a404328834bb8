import { integerArgument } from './arguments.ts';
import { CommandError } from './command-error.ts';
import type { DataCommand } from './command.ts';
import { timeoutArgument } from './timeout-argument.ts';

/**
 * The maximum waiting time of a blocking command in ms, read from its arguments without running it.
 * Null when it may wait forever, or when its arguments are invalid.
 */
export function waitTimeoutOf(command: DataCommand, args: readonly string[]): number | null {
  try {
    const timeoutMs = command.group === 'stream' ? blockOption(args) : timeoutOf(command, args);
    return timeoutMs > 0 ? timeoutMs : null;
  } catch (error) {
    if (error instanceof CommandError) return null;
    throw error;
  }
}

/** The time-out is either the first or the last argument. */
function timeoutOf({ syntax }: DataCommand, args: readonly string[]): number {
  const place = syntax?.startsWith('timeout') === true ? 1 : args.length - 1;
  return timeoutArgument(args[place] ?? '');
}

function blockOption(args: readonly string[]): number {
  const place = args.findIndex((arg) => arg.toLowerCase() === 'block');
  return place < 0 ? 0 : Number(integerArgument(args[place + 1] ?? ''));
}
