import type { DueTime } from '@kiwi/commands';
import type { Database, Keyspace } from '@kiwi/keyspace';
import type { Waiter } from './waiters.ts';

interface Timer {
  readonly dueTime: DueTime;
  /** The command is not due before this time. */
  notBeforeMs: number;
}

/**
 * The waiting commands that time alone can serve, such as XREADGROUP with CLAIM. Whether one is due
 * follows from the data and the log's clock. The times kept here only spare that question, so a
 * member that starts without them serves the same commands in the same entries.
 */
export class TimedWaiters {
  readonly #keyspace: Keyspace;
  /** In order of arrival. */
  readonly #timers = new Map<Waiter, Timer>();
  #nextMs = Infinity;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  /** No command is due before this time. */
  get nextMs(): number {
    return this.#timers.size === 0 ? Infinity : this.#nextMs;
  }

  add(waiter: Waiter): void {
    const dueTime = waiter.command?.waitsFor?.dueTimeOf?.(waiter.args) ?? null;
    if (dueTime === null) return;
    this.#timers.set(waiter, { dueTime, notBeforeMs: 0 });
    this.#nextMs = 0;
  }

  remove(waiter: Waiter): void {
    this.#timers.delete(waiter);
  }

  /** Call it when a key of the command has changed. */
  reset(waiter: Waiter): void {
    const timer = this.#timers.get(waiter);
    if (timer !== undefined) this.#nextMs = timer.notBeforeMs = 0;
  }

  /** Call it when the log's clock was set back. */
  resetAll(): void {
    for (const waiter of this.#timers.keys()) this.reset(waiter);
  }

  /** The commands that are due, in order of arrival. The caller serves each before it goes on. */
  *due(nowMs: number): Generator<Waiter, void, undefined> {
    this.#nextMs = Infinity;
    for (const [waiter, timer] of this.#timers) {
      if (timer.notBeforeMs <= nowMs) {
        timer.notBeforeMs = timer.dueTime(this.#databaseOf(waiter), nowMs);
        if (timer.notBeforeMs <= nowMs) yield waiter;
      }
      if (this.#timers.has(waiter)) this.#nextMs = Math.min(this.#nextMs, timer.notBeforeMs);
    }
  }

  #databaseOf({ db, keys: [key = ''] }: Waiter): Database {
    const { feeds, databases } = this.#keyspace;
    return feeds.database.has(key) ? feeds.database : (databases[db] as Database);
  }
}
