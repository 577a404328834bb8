import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import type { SeedOptions } from '../../run/run-seed.ts';
import type { Replacements } from './module-hooks.ts';

export interface Setup {
  readonly replacements: Replacements;
  readonly only: Pick<SeedOptions, 'faults' | 'workloads'>;
}

/** A thread with its own copy of Kiwi's modules, some of them replaced. It starts when needed. */
export class SeedThread {
  readonly #setup: Setup;
  #worker: Worker | null = null;

  constructor(setup: Setup) {
    this.#setup = setup;
  }

  /** Runs one seed at a time, and returns its violation or null. */
  async run(seed: number): Promise<string | null> {
    const workerData = this.#setup;
    this.#worker ??= new Worker(new URL('./seed-worker.js', import.meta.url), { workerData });
    this.#worker.postMessage(seed);
    const [violation] = await once(this.#worker, 'message');
    return violation as string | null;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
  }
}
