import type { Cancel } from '@kiwi/kernel';
import { VirtualTime } from '@kiwi/simulation';

const stepsPerTurn = 128;

/** The Unix time at which a run without an age begins. */
export const defaultStartOfRun = Date.UTC(2030, 0, 1);

interface Event {
  task: (() => void) | null;
}

/** The true time of one run. It orders everything that happens on any machine or between them. */
export class Scheduler {
  /** The true Unix time at which the run begins. */
  readonly startOfRun: number;
  readonly #time = new VirtualTime<Event>();
  #failure: { readonly error: unknown } | null = null;

  constructor(startOfRun = defaultStartOfRun) {
    this.startOfRun = startOfRun;
  }

  /** Virtual milliseconds since the start of the run. */
  get now(): number {
    return this.#time.now;
  }

  after(delayMs: number, task: () => void): Cancel {
    const event: Event = { task };
    this.#time.schedule(delayMs, event);
    return () => void (event.task = null);
  }

  sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.after(delayMs, resolve));
  }

  /** Makes `run` reject with this error, from any task. The first error counts. */
  abort(error: unknown): void {
    this.#failure ??= { error };
  }

  /** Advances the time until `main` settles, and settles like it. */
  run<T>(main: () => Promise<T>): Promise<T> {
    return new Promise((resolve, reject) => {
      let isSettled = false;
      const result = main();
      const settle = (): void => void (isSettled = true);
      result.then(settle, settle);
      let stepsLeft = 0;
      // Node.js runs all promise reactions and `nextTick` callbacks between two immediates, so
      // those take no virtual time. Immediates that are queued together need no system call.
      const step = (): void => {
        stepsLeft--;
        const isOver = isSettled || this.#failure !== null;
        if (!isOver) this.#runNext();
        if (stepsLeft > 0) return;
        if (!isOver) queueSteps();
        else if (this.#failure === null) resolve(result);
        else reject(this.#failure.error);
      };
      const queueSteps = (): void => {
        for (; stepsLeft < stepsPerTurn; stepsLeft++) setImmediate(step);
      };
      queueSteps();
    });
  }

  #runNext(): void {
    try {
      let event = this.#time.advance();
      while (event?.task === null) event = this.#time.advance();
      if (event === null) throw new Error('The run waits for something that nothing will cause.');
      event.task?.();
    } catch (error) {
      this.abort(error);
    }
  }
}
