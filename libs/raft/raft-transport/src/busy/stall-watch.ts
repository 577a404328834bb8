/** A process that uses less of one processor than this does not compute. */
const busyShareMin = 0.03;

export interface StallSample {
  readonly nowMs: number;
  /** The CPU time that the process has used so far. */
  readonly cpuMs: number;
  /** Changes whenever the watched event loop runs. */
  readonly pulses: number;
}

/**
 * - `running`: the event loop runs.
 * - `busy`: a computation blocks it, and may still end.
 * - `hung`: it waits for something such as a dead disk, or has computed for too long.
 */
export type LoopState = 'running' | 'busy' | 'hung';

/** Judges the event loop of another thread by samples. */
export class StallWatch {
  readonly #busyTimeoutMs: number;
  #last: StallSample | null = null;
  #runningMs = 0;

  constructor(busyTimeoutMs: number) {
    this.#busyTimeoutMs = busyTimeoutMs;
  }

  /** Observes this process at this moment. */
  observeNow(pulses: number): LoopState {
    const { user, system } = process.cpuUsage();
    return this.observe({ nowMs: performance.now(), cpuMs: (user + system) / 1000, pulses });
  }

  observe(sample: StallSample): LoopState {
    const last = this.#last;
    this.#last = sample;
    if (last?.pulses !== sample.pulses) {
      this.#runningMs = sample.nowMs;
      return 'running';
    }
    const computes = sample.cpuMs - last.cpuMs >= busyShareMin * (sample.nowMs - last.nowMs);
    return computes && sample.nowMs - this.#runningMs < this.#busyTimeoutMs ? 'busy' : 'hung';
  }
}
