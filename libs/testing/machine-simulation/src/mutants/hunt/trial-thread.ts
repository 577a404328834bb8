import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { Mutant } from '../mutant.ts';
import type { Bundler } from './bundle.ts';
import type { Trial, Verdict } from './trial.ts';

/** A thread that runs one trial at a time, on the real code or on that of a mutant. */
export class TrialThread {
  readonly #bundler: Bundler;
  readonly #worker = new Worker(new URL('./trial-worker.js', import.meta.url), {
    // A simulation makes garbage quickly.
    resourceLimits: { maxYoungGenerationSizeMb: 192 },
  });
  #loaded: Mutant | null | undefined;

  constructor(bundler: Bundler) {
    this.#bundler = bundler;
  }

  async run(mutant: Mutant | null, trial: Trial): Promise<Verdict> {
    if (mutant !== this.#loaded) this.#worker.postMessage(await this.#bundler.script(mutant));
    this.#loaded = mutant;
    this.#worker.postMessage(trial);
    const [verdict] = await once(this.#worker, 'message');
    return verdict as Verdict;
  }

  async close(): Promise<void> {
    await this.#worker.terminate();
  }
}
