/** The failures that are kept for retries. Beyond that, a retry reads again. */
const failuresMax = 4096;

interface Read {
  readonly key: number;
  readonly work: () => Promise<void>;
  readonly done: Promise<boolean>;
  readonly resolve: (hasSucceeded: boolean) => void;
  waiters: number;
  next: Read | null;
}

/** Runs a few asynchronous reads at a time, and each of them once for all who wait for it. */
export class ReadQueue {
  readonly #inFlightMax: number;
  readonly #reads = new Map<number, Read>();
  readonly #failures = new Map<number, { readonly error: unknown; waiters: number }>();
  #first: Read | null = null;
  #last: Read | null = null;
  #inFlight = 0;

  constructor(inFlightMax: number) {
    this.#inFlightMax = inFlightMax;
  }

  /** Starts or joins a read. The promise tells whether it has succeeded, and never rejects. */
  request(key: number, work: () => Promise<void>): Promise<boolean> {
    const known = this.#reads.get(key);
    if (known !== undefined) {
      known.waiters++;
      return known.done;
    }
    this.#failures.delete(key);
    let resolve!: Read['resolve'];
    const done = new Promise<boolean>((settle) => (resolve = settle));
    const read: Read = { key, work, done, resolve, waiters: 1, next: null };
    this.#reads.set(key, read);
    if (this.#last === null) this.#first = read;
    else this.#last.next = read;
    this.#last = read;
    if (this.#inFlight < this.#inFlightMax) void this.#drain();
    return done;
  }

  /** Throws the error of a failed read, once for each of its waiters. */
  throwFailure(key: number): void {
    const failure = this.#failures.get(key);
    if (failure === undefined) return;
    if (--failure.waiters === 0) this.#failures.delete(key);
    throw failure.error;
  }

  forgetFailure(key: number): void {
    if (this.#failures.size > 0) this.#failures.delete(key);
  }

  forgetFailures(): void {
    this.#failures.clear();
  }

  async #drain(): Promise<void> {
    this.#inFlight++;
    for (let read = this.#first; read !== null; read = this.#first) {
      this.#first = read.next;
      if (read.next === null) this.#last = null;
      try {
        await read.work();
        read.resolve(true);
      } catch (error) {
        if (this.#failures.size === failuresMax) this.forgetFailures();
        this.#failures.set(read.key, { error, waiters: read.waiters });
        read.resolve(false);
      }
      this.#reads.delete(read.key);
    }
    this.#inFlight--;
  }
}
