/** A file system that works moves at least this much in a millisecond. */
const bytesPerMs = 1024;
/** An operation that has taken this long is unlikely to end before the process does. */
const stuckMs = 1_000;

/** When the operations began that are under way in this process. */
const underWay = new Set<{ readonly beganMs: number }>();

/**
 * Whether a thread waits for the directory of a backup. Node.js cannot cancel it, and
 * `process.exit` would wait for it.
 */
export function isDirectoryStuck(): boolean {
  return underWay.values().some(({ beganMs }) => performance.now() - beganMs >= stuckMs);
}

/** @param allow extends the time limit for moving this many bytes */
export type FileOperation<T> = (allow: (bytes: number) => void) => Promise<T>;

/**
 * Runs operations on a file system that may hang, one at a time and with a time limit. One that
 * hangs keeps a thread of the small pool that also writes the Raft log. So all others fail at once
 * until it has returned.
 */
export class FileOperationQueue {
  readonly #timeoutMs: number;
  #turn: Promise<unknown> = Promise.resolve();
  #isUnderWay = false;

  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs;
  }

  run<T>(operation: FileOperation<T>): Promise<T> {
    const result = this.#turn.then(() => this.#runInTime(operation));
    this.#turn = result.catch(() => undefined);
    return result;
  }

  #runInTime<T>(operation: FileOperation<T>): Promise<T> {
    const overdue = () =>
      new Error(`the file system has not answered for ${this.#timeoutMs / 1000} s`);
    if (this.#isUnderWay) return Promise.reject(overdue());
    const run = { beganMs: performance.now() };
    this.#isUnderWay = true;
    underWay.add(run);
    return new Promise((resolve, reject) => {
      let timer: NodeJS.Timeout | undefined;
      const allow = (bytes: number): void => {
        clearTimeout(timer);
        timer = setTimeout(() => reject(overdue()), this.#timeoutMs + bytes / bytesPerMs);
      };
      allow(0);
      operation(allow)
        .finally(() => {
          clearTimeout(timer);
          this.#isUnderWay = false;
          underWay.delete(run);
        })
        .then(resolve, reject);
    });
  }
}
