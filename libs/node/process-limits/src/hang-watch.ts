/** A supervisor looks at each of its processes this often. */
export const lookMs = 1_000;
/** A process that neither answers nor computes for this long is reported as hanging… */
const reportMs = 5_000;
/** …and after this long it is replaced. */
const hangMs = 15_000;
/** One that computes without answering gets at least this long, since a command may be slow. */
export const computingMinMs = 120_000;

/**
 * - `works`: it answers, or may still do so.
 * - `hangs`: it stands still.
 * - `stopped`, `endless`: it must be replaced, because it has stood still or computed for too long.
 */
export type Verdict = 'works' | 'hangs' | 'stopped' | 'endless';

/**
 * Tells a process that hangs from one that is busy or starved, by its use of the processor. It
 * counts looks instead of time, so that a pause of the supervisor or its machine does not count.
 */
export class HangWatch {
  #computingMaxMs: number;
  #hasAnswered = false;
  #silentMs = 0;
  #stillMs = 0;
  #processorTime: string | null = null;

  /** @param busyTimeoutMs how long the other members wait for a slow command */
  constructor(busyTimeoutMs: number) {
    this.#computingMaxMs = Math.max(computingMinMs, 2 * busyTimeoutMs);
  }

  /** The process has sent a message, or has just been started. */
  answered(): void {
    this.#hasAnswered = true;
    this.#silentMs = this.#stillMs = 0;
    this.#processorTime = null;
  }

  /** @param processorTime changes while the process computes. With null, it may be computing. */
  look(processorTime: () => string | null): Verdict {
    if (this.#hasAnswered) {
      this.#hasAnswered = false;
      return 'works';
    }
    const before = this.#processorTime;
    this.#processorTime = processorTime();
    this.#silentMs += lookMs;
    this.#stillMs = before !== null && before === this.#processorTime ? this.#stillMs + lookMs : 0;
    if (this.#stillMs >= hangMs) return 'stopped';
    if (this.#silentMs < this.#computingMaxMs) return this.#stillMs < reportMs ? 'works' : 'hangs';
    // The next process replays the same log, so a command that does end must get its time at last.
    this.#computingMaxMs *= 2;
    return 'endless';
  }
}
