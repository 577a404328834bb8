import type { Plan } from '../run/plan.ts';
import type { Stage } from '../run/stage.ts';

/** One kind of trouble. Each seed enables a random subset of the kinds. */
export interface Fault {
  readonly name: string;
  /** Whether a run with this plan can have it. By default, every run can. */
  suits?(plan: Plan): boolean;
  /** Causes the trouble once. When it resolves, the trouble is over. */
  inflict(stage: Stage): Promise<void>;
}
