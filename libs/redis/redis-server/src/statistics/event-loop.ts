import { performance } from 'node:perf_hooks';

/** What the event loop of this process has done since the start, or since CONFIG RESETSTAT. */
export class EventLoopStatistics {
  #cyclesBefore = 0;
  #busyMsBefore = 0;

  /** How often the loop has turned. */
  get cycles(): number {
    return performance.nodeTiming.uvMetricsInfo.loopCount - this.#cyclesBefore;
  }

  /** How long it was busy, without the time in which it waited for something to happen. */
  get busyMicroseconds(): number {
    return Math.round((performance.eventLoopUtilization().active - this.#busyMsBefore) * 1000);
  }

  reset(): void {
    this.#cyclesBefore = performance.nodeTiming.uvMetricsInfo.loopCount;
    this.#busyMsBefore = performance.eventLoopUtilization().active;
  }
}
