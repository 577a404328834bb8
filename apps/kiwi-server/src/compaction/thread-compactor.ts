import type { Worker, WorkerOptions } from 'node:worker_threads';
import type { Clock, Logger } from '@kiwi/kernel';
import { Compactor } from '@kiwi/runs';

/** The default code range would take 512 MiB of `ulimit -d`. */
const resourceLimits = { maxYoungGenerationSizeMb: 1, codeRangeSizeMb: 16 };

/** Its thread has normal priority, because writers wait when compaction falls behind. */
export function threadCompactor(
  startThread: (file: URL, options: WorkerOptions) => Worker,
  clock: Clock,
  logger: Logger,
): Compactor {
  const url = new URL('./compaction-thread.js', import.meta.url);
  return new Compactor({
    start: (workerData) => startThread(url, { workerData, resourceLimits, execArgv: [], env: {} }),
    clock,
    logger,
  });
}
