import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { mutatedSources } from '../mutant.ts';
import type { Mutant } from '../mutant.ts';
import { bundle } from './bundle.ts';
import type { Order } from './trial-worker.ts';
import type { Trial, Verdict } from './trial.ts';

/**
 * A thread that runs one trial at a time, on the real code or on that of a mutant. Building,
 * loading and warming up a script take much longer than a scenario, so most trials share one.
 */
export class TrialThread {
  readonly #worker: Worker;
  #separate: Mutant | null = null;

  constructor(sharedScript: string) {
    this.#worker = new Worker(new URL('./trial-worker.js', import.meta.url), {
      workerData: sharedScript,
      // A simulation makes garbage quickly.
      resourceLimits: { maxYoungGenerationSizeMb: 192 },
    });
  }

  /** @param mutant one that has a switch in the shared script, or null for the real code */
  runShared(mutant: Mutant | null, trial: Trial): Promise<Verdict> {
    return this.#run({ trial, switchedOn: mutant?.name ?? null });
  }

  /** Runs a script that is built for this mutant alone. */
  async runSeparate(mutant: Mutant, trial: Trial): Promise<Verdict> {
    const newScript = mutant === this.#separate ? null : await bundle(mutatedSources(mutant));
    this.#separate = mutant;
    return this.#run({ trial, newScript });
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }

  async #run(order: Order): Promise<Verdict> {
    this.#worker.postMessage(order);
    const [verdict] = await once(this.#worker, 'message');
    return verdict as Verdict;
  }
}
