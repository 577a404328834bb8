import { CommandError } from '@kiwi/commands';
import { allOf, prefetchWithValue } from '@kiwi/keyspace';
import type { Prefetch, Steps } from '@kiwi/keyspace';
import type { ServerContext } from '@kiwi/redis-server';
import type { IndexView, ShardContent } from '@kiwi/search';
import type { Call } from '../calls/call.ts';
import type { Calls } from '../calls/calls.ts';
import { Places } from '../calls/places.ts';
import type { Task } from '../calls/task.ts';
import { withoutPause } from '../calls/without-pause.ts';
import { serverLimits } from '../limits.ts';
import { indexedDatabase, sightOf } from '../upkeep/definitions.ts';
import { percentOf } from '../upkeep/index-set.ts';
import type { LiveIndex } from '../upkeep/live-index.ts';
import type { Upkeep } from '../upkeep/upkeep.ts';
import { indexChanged } from './corpus.ts';
import type { Target } from './corpus.ts';
import { anyQuery, tick } from './log-requests.ts';

/** Returns the slots that a view must hide, or null for none. It is asked at each pin. */
export type Narrow = () => ((slot: number) => boolean) | null;

export type Work<T> = (content: ShardContent) => Steps<T>;

/** The first values that a query loads from disk stay in memory. More would push all others out. */
const cachedValues = 256;

/** The version that an attempt has pinned can no longer be read. */
const outdated = new CommandError('TRYAGAIN The documents were changed meanwhile');
const restless = new CommandError(
  'TRYAGAIN The documents that this query loads keep changing, and it is too long to run without a pause. Load fewer documents, or only SORTABLE fields',
);

/** Runs work on a version of an index that equals the data at one moment. */
export class Views {
  readonly #context: ServerContext;
  readonly #upkeep: Upkeep;
  readonly #calls: Calls;
  readonly #places = new Places(serverLimits.runningQueries);

  constructor(context: ServerContext, upkeep: Upkeep, calls: Calls) {
    this.#context = context;
    this.#upkeep = upkeep;
    this.#calls = calls;
  }

  /** The call has had its read point. The work may run several times, and end at any step. */
  *with<T>(call: Call, target: Target, work: Work<T>, narrow?: Narrow): Task<T> {
    const hold = this.#calls.holder(call);
    const holding: Work<T> = (content) => work({ ...content, hold });
    for (let attempts = 0; ; attempts++) {
      // A query that waits for a backfill must not take the place of one for another index.
      yield* this.#current(call, target);
      const attempt = this.#attempt(call, target, holding, narrow, attempts);
      if (call.isImmediate) return yield* attempt;
      try {
        return yield* this.#places.within(attempt);
      } catch (error) {
        if (error !== outdated || attempts >= serverLimits.slicedAttempts) throw error;
      }
    }
  }

  /** The present build of the target. It throws the fault of an index that has none. */
  buildOf({ name, stored }: Target): LiveIndex {
    this.#upkeep.refresh();
    const present = this.#context.coordinator.stateMachine.catalog.find(name);
    const kept = this.#upkeep.indexes.get(stored.name);
    if (present?.serial !== stored.serial || kept === undefined) throw indexChanged;
    if (kept.live === null) throw kept.fault?.error ?? indexChanged;
    return kept.live;
  }

  /** Waits until the index has everything up to the read point, and nothing that is due by it. */
  *#current(call: Call, target: Target): Task<LiveIndex> {
    const { coordinator, keyspace } = this.#context;
    for (;;) {
      let live = this.buildOf(target);
      if (!this.#isCurrent(live)) {
        const late = () => this.#lateError(target);
        live = yield* call.waitingAtMost(
          coordinator.requestTimeoutMs,
          late,
          this.#catchUp(call, target),
        );
      }
      // Only an entry makes an expiry final. Without one, a slower clock could bring the key back.
      if (live.deadlines.firstMs > call.readMs) return live;
      yield tick(coordinator);
      // A new leader may have an earlier clock.
      call.readMs = Math.min(call.readMs, keyspace.clock.appliedMs);
    }
  }

  *#catchUp(call: Call, target: Target): Task<LiveIndex> {
    for (;;) {
      const live = this.buildOf(target);
      if (this.#isCurrent(live)) return live;
      if (!live.isBuilt) {
        if (call.isImmediate) throw this.#lateError(target);
        yield this.#upkeep.changed.next;
      } else {
        this.#upkeep.advance(live, !call.isImmediate);
        // After a pause there could be new keys each time.
        if (!this.#isCurrent(live)) yield live.reading ?? undefined;
      }
    }
  }

  #isCurrent(live: LiveIndex): boolean {
    return live.isBuilt && !live.isBehind && this.#upkeep.isValid(live);
  }

  #lateError({ stored }: Target): CommandError {
    const live = this.#upkeep.indexes.get(stored.name)?.live ?? null;
    return new CommandError(
      live?.isBuilt === true
        ? `LOADING The index is ${live.notedKeys} writes behind on this node`
        : `LOADING The index is being built on this node, and has ${live === null ? 0 : percentOf(live)} % of the keys`,
    );
  }

  *#attempt<T>(
    call: Call,
    target: Target,
    work: Work<T>,
    narrow: Narrow | undefined,
    attempts: number,
  ): Task<T> {
    const live = yield* this.#current(call, target);
    const { coordinator, clock } = this.#context;
    const refusal = coordinator.stateMachine.executor.refusalOf?.(anyQuery, []) ?? null;
    if (refusal !== null) throw new CommandError(refusal);
    const task = this.#pinned(live, work, narrow?.() ?? null);
    if (attempts < serverLimits.slicedAttempts) return yield* task;
    const allowance = { clock, limitMs: serverLimits.unpausedMs, tooLong: restless };
    return withoutPause(call, task, allowance);
  }

  *#pinned<T>(live: LiveIndex, work: Work<T>, isSlotHidden: ReturnType<Narrow>): Task<T> {
    const { keyspace } = this.#context;
    const { centres } = live;
    const timeMs = keyspace.clock.appliedMs;
    let view = null as IndexView | null;
    let reading = null as Prefetch;
    let loaded = 0;
    const valueOf: ShardContent['valueOf'] = (key) => {
      if (live.isNoted(key) || view?.isUnchanged(key) !== true) throw outdated;
      const { value } = sightOf(keyspace, live.definition, key, timeMs, loaded++ < cachedValues);
      if (value === null) throw outdated;
      return value;
    };
    function* prefetch(keys: readonly string[]): Steps {
      if (keyspace.disk === null) return;
      const reads = keys
        .slice(0, keyspace.disk.records.prefetchesMax)
        .map((key) => prefetchWithValue(indexedDatabase(keyspace), key));
      reading = allOf(reads.filter((read) => read !== null));
      if (reading !== null) yield;
    }
    const steps = (function* (): Steps<T> {
      view = yield* live.index.pin(isSlotHidden === null ? {} : { isSlotHidden });
      return yield* work({ view, valueOf, prefetch });
    })();
    try {
      for (;;) {
        const { done, value } = steps.next();
        if (done === true) return value;
        yield reading ?? undefined;
        reading = null;
        if (!this.#upkeep.isValid(live) || live.centres !== centres) throw outdated;
      }
    } finally {
      steps.return(undefined as T);
      view?.release();
      if (!live.isEnded && live.index.needsCompaction) this.#upkeep.wake(live);
    }
  }
}
