import type { Entry } from '@kiwi/raft-core';

/**
 * Continues an entry that has paused, up to the next pause. Null means that it has ended. It gets
 * the timestamp of the entry that ends the pause.
 */
export type Continuation = ((timestampMs: number) => Continuation) | null;

/** Runs `next` when nothing is left. */
export function whenDone(rest: Continuation, next: () => Continuation): Continuation {
  return rest === null ? next() : (timestampMs) => whenDone(rest(timestampMs), next);
}

/**
 * Executes entries one after the other. While an entry pauses, the later ones wait, because they
 * must not see half of a script. Few can come: a node has only some batches in flight.
 */
export class EntryQueue {
  readonly #execute: (entry: Entry) => Continuation;
  #rest: Continuation = null;
  #waiting: Entry[] = [];

  constructor(execute: (entry: Entry) => Continuation) {
    this.#execute = execute;
  }

  /** Whether an entry has paused. */
  get isPaused(): boolean {
    return this.#rest !== null;
  }

  add(entry: Entry): void {
    if (this.#rest === null) this.#rest = this.#execute(entry);
    else this.#waiting.push(entry);
  }

  /** Continues the paused entry, and then the waiting ones up to the next pause. */
  resume(timestampMs: number): void {
    if (this.#rest === null) return;
    this.#rest = this.#rest(timestampMs);
    while (this.#rest === null) {
      const next = this.#waiting.shift();
      if (next === undefined) return;
      this.#rest = this.#execute(next);
    }
  }

  /** Drops all entries, because the state has been replaced by a later one. */
  clear(): void {
    this.#waiting = [];
    this.#rest = null;
  }
}
