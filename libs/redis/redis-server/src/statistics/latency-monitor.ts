/** A command, one with the flag `fast`, or an fsync of the log. */
export type LatencyEvent = 'command' | 'fast-command' | 'log-fsync';

const samplesMax = 160;

export interface LatencySample {
  /** The time of the sample, in Unix seconds. */
  readonly atS: number;
  readonly ms: number;
}

/**
 * Recent events that took at least `latency-monitor-threshold`. Keeps the longest one of each
 * second.
 */
export class LatencyMonitor {
  readonly #wallClock: () => number;
  readonly #events = new Map<LatencyEvent, { samples: LatencySample[]; maxMs: number }>();

  /** @param wallClock Unix ms */
  constructor(wallClock: () => number) {
    this.#wallClock = wallClock;
  }

  /** The caller has compared the time with the threshold. */
  note(event: LatencyEvent, ms: number): void {
    const rounded = Math.floor(ms);
    const atS = Math.floor(this.#wallClock() / 1000);
    const history = this.#events.getOrInsert(event, { samples: [], maxMs: 0 });
    history.maxMs = Math.max(history.maxMs, rounded);
    const { samples } = history;
    const last = samples.at(-1);
    if (last?.atS === atS) samples[samples.length - 1] = { atS, ms: Math.max(last.ms, rounded) };
    else samples.push({ atS, ms: rounded });
    if (samples.length > samplesMax) samples.shift();
  }

  get events(): readonly string[] {
    return [...this.#events.keys()].sort();
  }

  /** The samples of an event, the oldest first. Empty if there are none. */
  history(event: string): readonly LatencySample[] {
    return this.#events.get(event as LatencyEvent)?.samples ?? [];
  }

  /** The longest time since the last reset, in ms. */
  longest(event: string): number {
    return this.#events.get(event as LatencyEvent)?.maxMs ?? 0;
  }

  /**
   * Removes the samples of these events, or all if none is named. @returns the number of removed
   * events
   */
  reset(events: readonly string[]): number {
    const forgotten = events.length === 0 ? this.events : events;
    return forgotten.filter((event) => this.#events.delete(event as LatencyEvent)).length;
  }
}
