import { controlGroups, quotaPeriods } from './system-limits.ts';

const sampleMs = 10_000;
const samplesMax = 6;

/** How often a CPU quota stops this process. The quota may be that of a parent group. */
export class CpuThrottling {
  readonly #folders: readonly string[];
  /** The oldest is first. Each has the counts of all folders. */
  readonly #samples: ReturnType<typeof quotaPeriods>[][] = [];

  /** @param root the folder that has `proc` and `sys` */
  constructor(root = '/') {
    this.#folders = controlGroups('cpu', root);
    this.sample();
  }

  /** The share of throttled periods since the oldest sample, in the group that has the highest. */
  get share(): number {
    const shares = this.#folders.map(quotaPeriods).map(({ all, throttled }, i) => {
      const before = this.#samples[0]?.[i] ?? { all, throttled };
      return all > before.all ? (throttled - before.throttled) / (all - before.all) : 0;
    });
    return Math.max(0, ...shares);
  }

  sample(): void {
    this.#samples.push(this.#folders.map(quotaPeriods));
    if (this.#samples.length > samplesMax) this.#samples.shift();
  }
}

/** Returns a function that tells the throttled share of the last minute. */
export function watchThrottling(): () => number {
  const throttling = new CpuThrottling();
  setInterval(() => throttling.sample(), sampleMs).unref();
  return () => throttling.share;
}
