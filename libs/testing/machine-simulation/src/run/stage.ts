import type { SeededRandom } from '@kiwi/kernel/testing';
import type { Scheduler } from '../time/scheduler.ts';

/** What a workload or a fault can see and touch. */
export interface Stage {
  readonly scheduler: Scheduler;
  /** A generator of its own, so that a change to one workload does not change the others. */
  readonly random: SeededRandom;
  /** Adds a line to the trace. */
  note(actor: string, text: string): void;
  /** Counts a rare path for the report of the soak. */
  reached(path: string): void;
}
