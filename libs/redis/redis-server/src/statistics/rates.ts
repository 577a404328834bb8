import type { ServerStatistics } from './server-statistics.ts';

/** Period in seconds over which rates are averaged. */
const windowS = 2;

interface Reading {
  readonly atMs: number;
  readonly commands: number;
  readonly bytesIn: number;
  readonly bytesOut: number;
  readonly cycles: number;
  readonly busyMicroseconds: number;
}

/** Recent averages per second, computed from one sample per second. */
export class Rates {
  readonly #statistics: ServerStatistics;
  readonly #wallClock: () => number;
  #readings: Reading[];

  /** @param wallClock Unix ms */
  constructor(statistics: ServerStatistics, wallClock: () => number) {
    this.#statistics = statistics;
    this.#wallClock = wallClock;
    this.#readings = [this.#reading()];
  }

  /** Call it every second. */
  sample(): void {
    this.#readings = [...this.#readings, this.#reading()].slice(-1 - windowS);
  }

  /** The commands per second. */
  get commands(): number {
    return Math.round(this.#rate(({ commands }) => commands));
  }

  /** KiB per second. */
  get inputKiB(): number {
    return this.#rate(({ bytesIn }) => bytesIn) / 1024;
  }

  /** KiB per second. */
  get outputKiB(): number {
    return this.#rate(({ bytesOut }) => bytesOut) / 1024;
  }

  /** Iterations of the event loop per second. */
  get cycles(): number {
    return Math.round(this.#rate(({ cycles }) => cycles));
  }

  /** The share of the time in which the event loop was busy. */
  get utilization(): number {
    return Math.min(1, this.#rate(({ busyMicroseconds }) => busyMicroseconds) / 1e6);
  }

  /** Busy microseconds per iteration of the event loop. */
  get cycleMicroseconds(): number {
    const busy = this.#rate(({ busyMicroseconds }) => busyMicroseconds);
    return Math.round(busy / Math.max(1, this.cycles));
  }

  #reading(): Reading {
    const { commandsProcessed, bytesIn, bytesOut, eventLoop } = this.#statistics;
    const { cycles, busyMicroseconds } = eventLoop;
    const atMs = this.#wallClock();
    return { atMs, commands: commandsProcessed, bytesIn, bytesOut, cycles, busyMicroseconds };
  }

  /** Returns 0 if the counters were reset since the first sample. */
  #rate(of: (reading: Reading) => number): number {
    const [first] = this.#readings;
    const last = this.#readings.at(-1);
    if (first === undefined || last === undefined || last.atMs <= first.atMs) return 0;
    return Math.max(0, ((of(last) - of(first)) * 1000) / (last.atMs - first.atMs));
  }
}
