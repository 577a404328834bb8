import type { Rounds } from '../rounds/rounds.ts';
import type { Choice, Plan } from '../stage/plan.ts';
import type { Stage } from '../stage/stage.ts';

/** What an operator does to the cluster while clients work and faults strike. */
export interface Operation extends Choice {
  readonly defaults?: Partial<Plan>;
  /** Called before the nodes start, with the flags that all of them have. */
  prepare?(stage: Stage, flags: readonly string[]): Promise<void> | void;
  /** Starts the workloads, and decides when the faults come. */
  run(stage: Stage, rounds: Rounds): Promise<void>;
  /** Called when the clients have finished. */
  finish?(stage: Stage): Promise<void>;
}

export const none: Operation = {
  standalone: true,
  async run({ plan }, rounds) {
    await rounds.begin();
    for (let round = 1; round <= plan.rounds || rounds.isBusy; round++) {
      await rounds.fault({ isLast: round >= plan.rounds && !rounds.isBusy });
      await rounds.all('verify');
    }
  },
};
