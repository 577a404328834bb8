import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Worker, WorkerOptions } from 'node:worker_threads';
import { dataFiles } from '@kiwi/data-directory';
import type { Logger } from '@kiwi/kernel';
import type { ApplyPosition } from '@kiwi/state-machine';

export interface WatchdogData {
  /** The memory of the `ApplyPosition`. */
  readonly memory: SharedArrayBuffer;
  /** While apply stays at one position, this file names it. */
  readonly noteFile: string;
}

/**
 * Reports an entry or a command that does not end. It needs a thread of its own, because such a
 * command blocks the event loop.
 */
export class ApplyWatchdog {
  readonly #position: ApplyPosition;
  readonly #logger: Logger;
  readonly #noteFile: string;
  #thread: Worker | null = null;

  constructor(position: ApplyPosition, dataDirectory: string, logger: Logger) {
    this.#noteFile = join(resolve(dataDirectory), dataFiles.applying);
    this.#position = position;
    this.#logger = logger;
  }

  /** Returns the thread, which can also answer probes. Further calls return null. */
  start(startThread: (file: URL, options: WorkerOptions) => Worker): Worker | null {
    if (this.#thread !== null) return null;
    this.#reportLastIncarnation();
    const workerData: WatchdogData = { memory: this.#position.memory, noteFile: this.#noteFile };
    const url = new URL('./watchdog-thread.js', import.meta.url);
    // The default range would take 512 MiB of `ulimit -d`.
    const resourceLimits = { codeRangeSizeMb: 64, maxYoungGenerationSizeMb: 1 };
    this.#thread = startThread(url, { workerData, resourceLimits, execArgv: [], env: {} });
    this.#thread.on('error', (error) => this.#logger.error('watchdog_failed', { error }));
    this.#thread.unref();
    return this.#thread;
  }

  stop(): void {
    void this.#thread?.terminate();
    if (this.#thread !== null) this.#takeNote();
  }

  #reportLastIncarnation(): void {
    const note = this.#takeNote();
    if (note === '') return;
    const advice = `The last run of this node ended while it was applying ${note}`;
    this.#logger.warn('apply_interrupted', { advice });
  }

  /** Removes the note. Returns its text, which is empty if there is none. */
  #takeNote(): string {
    try {
      const note = readFileSync(this.#noteFile, 'utf8');
      rmSync(this.#noteFile);
      return note;
    } catch {
      return '';
    }
  }
}
