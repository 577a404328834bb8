import type { CountedCommand } from './command-timing.ts';

/** If the slow log's threshold is lower than this, every command is timed. In µs. */
const sampledFromUs = 1000;
/** Calls with more arguments than this are timed, because the work per argument may add up. */
const fewArguments = 16;

/** Whether a call must be timed for the slow log. A negative threshold is off. */
export function maybeSlow(
  command: CountedCommand,
  args: readonly string[],
  thresholdUs: number,
): boolean {
  return isLow(thresholdUs) || !command.isQuick || args.length > fewArguments;
}

/** The same for a write of another node's client, whose time no other statistic needs. */
export function maybeSlowReplicated(
  command: CountedCommand,
  args: readonly string[],
  thresholdUs: number,
): boolean {
  return (
    isLow(thresholdUs) || args.length > fewArguments || args.length > command.quickArgumentsMax
  );
}

function isLow(thresholdUs: number): boolean {
  return thresholdUs >= 0 && thresholdUs < sampledFromUs;
}

/** Whether a call belongs into the slow log. */
export function isSlow({ info }: CountedCommand, ms: number, thresholdUs: number): boolean {
  return thresholdUs >= 0 && ms * 1000 >= thresholdUs && !info.flags.includes('skip_slowlog');
}
