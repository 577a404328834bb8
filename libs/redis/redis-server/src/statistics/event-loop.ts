import type { ProcessView } from '../environment/process-view.ts';

/** What the event loop of this process has done since the start, or since CONFIG RESETSTAT. */
export class EventLoopStatistics {
  readonly #process: ProcessView;
  #before = { cycles: 0, busyMs: 0 };

  constructor(process: ProcessView) {
    this.#process = process;
  }

  /** How often the loop has turned. */
  get cycles(): number {
    return this.#process.eventLoop().cycles - this.#before.cycles;
  }

  /** How long it was busy, without the time in which it waited for something to happen. */
  get busyMicroseconds(): number {
    return Math.round((this.#process.eventLoop().busyMs - this.#before.busyMs) * 1000);
  }

  reset(): void {
    this.#before = this.#process.eventLoop();
  }
}
