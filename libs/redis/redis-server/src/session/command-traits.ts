import type { DataCommand } from '@kiwi/commands';
import type { CountedCommand } from '../statistics/command-timing.ts';

/** A `RegisteredCommand` for the parts of a session that look at commands but run none. */
export interface CommandTraits extends CountedCommand {
  readonly write: boolean;
  readonly blocking: boolean;
  readonly publishes: boolean;
  readonly denyOom: boolean;
  readonly logFeature: DataCommand['logFeature'];
  readonly demandOf: DataCommand['demandOf'];
  mayBlock(args: readonly string[]): boolean;
}

/** Commands that run scripts, which call other commands. */
const callers = new Set(['eval', 'eval_ro', 'evalsha', 'evalsha_ro', 'fcall', 'fcall_ro']);

export function runsScript({ info }: CommandTraits): boolean {
  return callers.has(info.name);
}
