import { CommandError } from '@kiwi/commands';
import type { Keyspace, Prefetch, ReadonlyValue, Steps } from '@kiwi/keyspace';
import type { HiddenKeys, IndexView, ShardContent } from '@kiwi/search';
import type { Task } from '../calls/task.ts';
import { prefetchValues, sightOf } from '../upkeep/definitions.ts';
import type { LiveIndex } from '../upkeep/live-index.ts';
import type { Upkeep } from '../upkeep/upkeep.ts';

export type Work<T> = (content: ShardContent) => Steps<T>;

/** The version that a run has pinned can no longer be read. */
export const outdated = new CommandError('TRYAGAIN The documents were changed meanwhile');

/** The first values that a query loads from disk stay in memory. More would push all others out. */
const cachedValues = 256;

/** One attempt at some work, on the present version of an index that has caught up. */
export class PinnedRun {
  readonly #keyspace: Keyspace;
  readonly #upkeep: Upkeep;
  readonly #live: LiveIndex;
  readonly #timeMs: number;
  #view: IndexView | null = null;
  /** The reads from disk that the next step waits for. */
  #reading: Prefetch = null;
  #loaded = 0;

  constructor(keyspace: Keyspace, upkeep: Upkeep, live: LiveIndex) {
    this.#keyspace = keyspace;
    this.#upkeep = upkeep;
    this.#live = live;
    this.#timeMs = keyspace.clock.appliedMs;
  }

  /** Begin it at once. It throws `outdated` rather than mix two versions. */
  *run<T>(
    work: Work<T>,
    hidden: HiddenKeys,
    hold: (bytes: number) => void,
    isAlone: boolean,
  ): Task<T> {
    const live = this.#live;
    const { centres } = live;
    const steps = this.#steps(work, hidden, hold, isAlone);
    try {
      for (;;) {
        const { done, value } = steps.next();
        if (done === true) return value;
        yield this.#reading ?? undefined;
        this.#reading = null;
        if (!this.#upkeep.isValid(live) || live.centres !== centres) throw outdated;
      }
    } finally {
      steps.return(undefined as T);
      this.#view?.release();
      if (!live.isEnded && live.index.needsCompaction) this.#upkeep.wake(live);
    }
  }

  *#steps<T>(
    work: Work<T>,
    hidden: HiddenKeys,
    hold: (bytes: number) => void,
    isAlone: boolean,
  ): Steps<T> {
    const view = (this.#view = yield* this.#live.index.pin(hidden));
    const valueOf = (key: string) => this.#valueOf(view, key);
    const prefetch =
      this.#keyspace.disk === null ? undefined : (keys: readonly string[]) => this.#prefetch(keys);
    return yield* work({ view, valueOf, prefetch, hold, isAlone });
  }

  #valueOf(view: IndexView, key: string): ReadonlyValue {
    const live = this.#live;
    if (live.isNoted(key) || !view.isUnchanged(key)) throw outdated;
    const isCached = this.#loaded++ < cachedValues;
    const { value } = sightOf(this.#keyspace, live.definition, key, this.#timeMs, isCached);
    if (value === null) throw outdated;
    return value;
  }

  *#prefetch(keys: readonly string[]): Steps {
    this.#reading = prefetchValues(this.#keyspace, keys);
    if (this.#reading !== null) yield;
  }
}
