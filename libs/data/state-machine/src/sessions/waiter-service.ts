import { typeOf } from '@kiwi/keyspace';
import type { Keyspace, ValueType } from '@kiwi/keyspace';
import type { ReadyKey, Waiter, Waiters } from './waiters.ts';

/** Decides which waiting commands run again, and in which order. */
export class WaiterService {
  readonly #keyspace: Keyspace;
  readonly #waiters: Waiters;
  readonly #runAgain: (waiter: Waiter) => void;

  /** @param runAgain runs a command, and removes its waiter if it replies */
  constructor(keyspace: Keyspace, waiters: Waiters, runAgain: (waiter: Waiter) => void) {
    this.#keyspace = keyspace;
    this.#waiters = waiters;
    this.#runAgain = runAgain;
  }

  /** Runs the commands that wait for changed keys, until none of them succeeds. */
  serveReady(): void {
    const waiters = this.#waiters;
    for (let ready = waiters.takeReady(); ready !== undefined; ready = waiters.takeReady()) {
      let type = this.#typeAt(ready);
      const wasThere = type !== null;
      for (const waiter of waiters.waitingFor(ready)) {
        const { waitsFor } = waiter;
        if (waitsFor !== undefined && waitsFor.type !== type && waitsFor.orNothing !== true)
          continue;
        this.#runAgain(waiter);
        type = this.#typeAt(ready);
        // Nothing is left for the other waiting commands. If the deletion ends their wait, it has
        // marked the key as ready again.
        if (wasThere && type === null) break;
      }
    }
  }

  /** Runs the commands whose time has come, and those that their changes wake. */
  serveDue(nowMs: number): void {
    for (const waiter of this.#waiters.timed.due(nowMs)) {
      this.#runAgain(waiter);
      this.serveReady();
    }
  }

  #typeAt({ db, key }: ReadyKey): ValueType | null {
    const value = this.#keyspace.databases[db]?.peek(key);
    return value === undefined ? null : typeOf(value);
  }
}
