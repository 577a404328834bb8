import { isPromise } from '../machine/machine.ts';

/**
 * Keeps reads and writes apart while one of them awaits something, in the order of their arrival.
 * Reads run beside each other. Work that need not wait runs within the call.
 */
export class Turns {
  readonly #reads = new Set<PromiseLike<unknown>>();
  readonly #writes = new Set<PromiseLike<unknown>>();

  read<T>(work: () => T | Promise<T>): T | Promise<T> {
    return take(this.#reads, [...this.#writes], work);
  }

  write<T>(work: () => T | Promise<T>): T | Promise<T> {
    return take(this.#writes, [...this.#writes, ...this.#reads], work);
  }
}

function take<T>(
  running: Set<PromiseLike<unknown>>,
  earlier: readonly PromiseLike<unknown>[],
  work: () => T | Promise<T>,
): T | Promise<T> {
  const result = earlier.length === 0 ? work() : Promise.allSettled(earlier).then(work);
  if (isPromise(result)) {
    const turn: PromiseLike<unknown> = result;
    const end = () => running.delete(turn);
    running.add(turn);
    turn.then(end, end);
  }
  return result;
}
