import type { CommandError } from '@kiwi/commands';
import type { Clock } from '@kiwi/kernel';
import { serverLimits } from '../limits.ts';
import type { Call } from './call.ts';
import type { Task } from './task.ts';

interface Allowance {
  readonly clock: Clock;
  readonly limitMs: number;
  readonly tooLong: CommandError;
}

/** Runs a task to its end, or throws. What it would wait for, it then reads blocking. */
export function withoutPause<T>(call: Call, task: Task<T>, allowance: Allowance): T {
  const { clock, limitMs, tooLong } = allowance;
  const endMs = clock.now() + limitMs;
  let result = task.next();
  for (let steps = 1; result.done !== true; steps++) {
    const nowMs = clock.now();
    const isOver = nowMs >= endMs || steps >= serverLimits.unpausedSteps;
    const error = isOver ? tooLong : call.interruption(nowMs);
    result = error === null ? task.next() : task.throw(error);
  }
  return result.value;
}
