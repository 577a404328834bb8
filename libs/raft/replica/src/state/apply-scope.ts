import { isPromise } from '../machine/machine.ts';

const framesMax = 64;
let scopes = 0;

/**
 * Tells whether a call comes from within the user's `apply`. After an `await`, it looks for its own
 * frame in V8's asynchronous stack trace. AsyncLocalStorage would blame unrelated work on a timer
 * or socket that `apply` has created.
 */
export class ApplyScope {
  readonly #name = `replicaApply${++scopes}`;
  #phase: 'outside' | 'running' | 'awaiting' = 'outside';
  readonly #await = async (result: PromiseLike<unknown>): Promise<unknown> => {
    try {
      return await result;
    } finally {
      this.#phase = 'outside';
    }
  };

  constructor() {
    Object.defineProperty(this.#await, 'name', { value: this.#name });
  }

  get includesCaller(): boolean {
    if (this.#phase !== 'awaiting') return this.#phase === 'running';
    const { stackTraceLimit, prepareStackTrace } = Error;
    const search = (_: Error, frames: NodeJS.CallSite[]) =>
      frames.some((frame) => frame.getFunctionName() === this.#name);
    // Unlike an assignment, this does not throw in a process that has frozen its built-ins.
    Reflect.set(Error, 'stackTraceLimit', framesMax);
    Reflect.set(Error, 'prepareStackTrace', search);
    const found: unknown = new Error().stack;
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
    return found === true;
  }

  enter(): void {
    this.#phase = 'running';
  }

  /** Passes on what `apply` has returned. */
  leave(result?: unknown): unknown {
    this.#phase = isPromise(result) ? 'awaiting' : 'outside';
    return isPromise(result) ? this.#await(result) : result;
  }
}
