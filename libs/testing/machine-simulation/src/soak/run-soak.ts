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

/** Sums up the reports of a soak. */
export class Totals {
  violations = 0;
  #seeds = 0;
  #operations = 0;
  #virtualMs = 0;
  readonly #reached = new Map<string, { times: number; seeds: number }>();

  add({ operations, virtualMs, reached, violation }: SeedReport): void {
    this.#seeds++;
    this.#operations += operations;
    this.#virtualMs += virtualMs;
    if (violation !== null) this.violations++;
    for (const [path, more] of Object.entries(reached)) {
      const { times, seeds } = this.#reached.get(path) ?? { times: 0, seeds: 0 };
      this.#reached.set(path, { times: times + more, seeds: seeds + 1 });
    }
  }

  /** The end of the command's output. The speed is that of one processor. */
  lines(cpuMs: number): string[] {
    const row = (times: unknown, seeds: unknown, path: string) =>
      `${String(times).padStart(9)} ${String(seeds).padStart(7)}  ${path}`;
    const paths = [...this.#reached].sort(([a], [b]) => (a < b ? -1 : 1));
    const virtual = this.#virtualMs / 1000;
    const cpu = cpuMs / 1000;
    return [
      row('times', 'seeds', 'rare path'),
      ...paths.map(([path, { times, seeds }]) => row(times, seeds, path)),
      `${virtual.toFixed(0)} s simulated in ${cpu.toFixed(1)} s of CPU time: ` +
        `${(virtual / cpu).toFixed(0)} times faster than real time`,
      `seeds=${this.#seeds} operations=${this.#operations} violations=${this.violations}`,
    ];
  }
}
