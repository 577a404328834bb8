import type { Worker, WorkerOptions } from 'node:worker_threads';
import type { Logger } from '@kiwi/kernel';
import type { ApplyPosition } from '@kiwi/state-machine';

/**
 * Reports an entry or a command that does not end. It needs a thread of its own, because such a
 * command blocks the event loop.
 */
export class ApplyWatchdog {
  readonly #position: ApplyPosition;
  readonly #logger: Logger;
  #thread: Worker | null = null;

  constructor(position: ApplyPosition, logger: Logger) {
    this.#position = position;
    this.#logger = logger;
  }

  /** Only the first call counts. */
  start(startThread: (file: URL, options: WorkerOptions) => Worker): void {
    if (this.#thread !== null) return;
    const url = new URL('./watchdog-thread.js', import.meta.url);
    this.#thread = startThread(url, { workerData: this.#position.memory, execArgv: [], env: {} });
    this.#thread.on('error', (error) => this.#logger.error('watchdog_failed', { error }));
    this.#thread.unref();
  }

  stop(): void {
    void this.#thread?.terminate();
  }
}
