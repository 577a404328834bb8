import type { Cancel } from '@kiwi/kernel';
import { VirtualTime } from '@kiwi/simulation';

interface Event {
  task: (() => void) | null;
}

/** The true time of one run. It orders everything that happens on any machine or between them. */
export class Scheduler {
  readonly #time = new VirtualTime<Event>();
  #failure: { readonly error: unknown } | null = null;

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
  async run<T>(main: () => Promise<T>): Promise<T> {
    const state = { isSettled: false };
    const result = main();
    const settle = (): void => void (state.isSettled = true);
    result.then(settle, settle);
    await consequences();
    while (!state.isSettled && this.#failure === null) {
      const event = this.#time.advance();
      if (event === null) throw new Error('The run waits for something that nothing will cause.');
      if (event.task === null) continue;
      event.task();
      await consequences();
    }
    if (this.#failure !== null) throw this.#failure.error;
    return result;
  }
}

/** Waits for all promise reactions and `nextTick` callbacks, so that they take no virtual time. */
function consequences(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
