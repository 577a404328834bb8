import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { runSeed } from '../run/run-seed.ts';
import type { SeedReport } from '../run/run-seed.ts';
import type { SoakOptions } from './options.ts';

/** Runs the seeds, and passes each report on when it is ready. */
export async function runSoak(
  { seeds, workers, isTracing, only }: SoakOptions,
  onReport: (report: SeedReport) => void,
): Promise<void> {
  const threads = isTracing ? 1 : Math.min(workers, seeds.length);
  if (threads <= 1) {
    const onLine = isTracing ? console.log : undefined;
    for (const seed of seeds) onReport(await runSeed(seed, { ...only, onLine }));
    return;
  }
  const pending = seeds.values();
  const work = async (): Promise<void> => {
    const worker = new Worker(new URL('./soak-worker.js', import.meta.url), { workerData: only });
    try {
      for (const seed of pending) {
        worker.postMessage(seed);
        const [report] = await once(worker, 'message');
        onReport(report as SeedReport);
      }
    } finally {
      await worker.terminate();
    }
  };
  await Promise.all(Array.from({ length: threads }, work));
}
