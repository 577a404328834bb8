/**
 * Work in steps that may also wait. It yields undefined between two steps, so it can delegate to
 * `Steps`, and a promise to wait for it. If that rejects, or the call ends early, the error is
 * thrown where the task stands.
 */
export type Task<T = void> = Generator<Promise<unknown> | undefined, T, undefined>;

/** Waits for a promise within a task. */
export function* outcomeOf<T>(promise: Promise<T>): Task<T> {
  let outcome!: T;
  yield promise.then((value) => (outcome = value));
  return outcome;
}

/** Lets tasks wait for something that happens again and again. */
export class Signal {
  #next: Promise<void> | null = null;
  #resolve: (() => void) | null = null;

  /** Resolves at the next `raise`. */
  get next(): Promise<void> {
    return (this.#next ??= new Promise((resolve) => (this.#resolve = resolve)));
  }

  raise(): void {
    this.#resolve?.();
    this.#next = this.#resolve = null;
  }
}
