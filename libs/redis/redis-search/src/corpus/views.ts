import { CommandError } from '@kiwi/commands';
import type { Services } from '@kiwi/redis-server';
import type { Calls } from '../calls/calls.ts';
import type { Call } from '../calls/call.ts';
import { Places } from '../calls/places.ts';
import type { Task } from '../calls/task.ts';
import { withoutPause } from '../calls/without-pause.ts';
import { serverLimits } from '../limits.ts';
import { outdated } from '../snapshots/snapshot.ts';
import { indexedDatabase } from '../upkeep/definitions.ts';
import { percentOf } from '../upkeep/index-set.ts';
import type { LiveIndex } from '../upkeep/live-index.ts';
import type { Upkeep } from '../upkeep/upkeep.ts';
import { indexChanged } from './corpus.ts';
import type { Target } from './corpus.ts';
import { anyQuery, tick } from './log-requests.ts';
import { pinnedRun } from './pinned-run.ts';
import type { Versions, Work } from './pinned-run.ts';

/** Returns the slots that a view must hide, or null for none. It is asked at each pin. */
export type Narrow = () => ((slot: number) => boolean) | null;

const restless = new CommandError(
  'TRYAGAIN This query has lost its snapshot twice, because the node ran short of memory or the index was rebuilt',
);

/**
 * How far an index must be before a query goes on. With `onePass`, the query gives up once it has
 * met later writes. What an index then lacks, it reads from the query's snapshot.
 */
type Goal = 'built' | 'onePass' | 'current';

type Context = Services<'clock' | 'coordinator' | 'keyspace' | 'shards'>;

/** Runs work on a version of an index that equals the data at one moment. */
export class Views {
  readonly #context: Context;
  readonly #upkeep: Upkeep;
  readonly #versions: Versions;
  readonly #calls: Calls;
  readonly #places = new Places(serverLimits.runningQueries);

  constructor(context: Context, versions: Versions, calls: Calls) {
    this.#context = context;
    this.#versions = versions;
    this.#upkeep = versions.upkeep;
    this.#calls = calls;
  }

  /** The call has had its read index. The work may run several times, and end at any step. */
  *with<T>(call: Call, target: Target, work: Work<T>, narrow?: Narrow): Task<T> {
    const { heldBytes } = call;
    for (let attempts = 0; ; attempts++) {
      // A query that waits for a backfill must not take the place of one for another index.
      yield* this.#ready(call, target, call.isImmediate ? 'current' : 'onePass');
      const attempt = this.#attempt(call, target, work, narrow, attempts);
      if (call.isImmediate) return yield* attempt;
      try {
        return yield* this.#places.within(attempt);
      } catch (error) {
        if (error !== outdated || attempts >= serverLimits.slicedAttempts) throw error;
        call.heldBytes = heldBytes;
      }
    }
  }

  /** The present build of the target. It throws the fault of an index that has none. */
  #buildOf({ name, stored }: Target): LiveIndex {
    this.#upkeep.refresh();
    const present = this.#context.coordinator.stateMachine.catalog.find(name);
    const kept = this.#upkeep.indexes.get(stored.name);
    if (present?.serial !== stored.serial || kept === undefined) throw indexChanged;
    if (kept.live === null) throw kept.fault?.error ?? indexChanged;
    return kept.live;
  }

  /** Waits until a pin would have all up to the read index, and nothing that is due by it. */
  *#ready(call: Call, target: Target, goal: Goal): Task<LiveIndex> {
    const { coordinator, keyspace } = this.#context;
    for (;;) {
      let live = this.#buildOf(target);
      if (!this.#isCurrent(live))
        live = yield* this.#waiting(call, target, this.#catchUp(call, target, goal));
      // Only an entry makes an expiry final. Without one, a slower clock could bring the key back.
      const firstDueMs = live.isBehind ? keyspace.clock.appliedMs + 1 : live.deadlines.firstMs;
      if (firstDueMs > call.readMs) return live;
      yield tick(coordinator);
      // A new leader may have an earlier clock.
      call.readMs = Math.min(call.readMs, keyspace.clock.appliedMs);
    }
  }

  #waiting<T>(call: Call, target: Target, task: Task<T>): Task<T> {
    const { requestTimeoutMs } = this.#context.coordinator;
    return call.waitingAtMost(requestTimeoutMs, () => this.#lateError(target), task);
  }

  *#catchUp(call: Call, target: Target, goal: Goal): Task<LiveIndex> {
    let pass = null as { live: LiveIndex; end: number } | null;
    for (;;) {
      const live = this.#buildOf(target);
      if (this.#isCurrent(live)) return live;
      if (!live.isBuilt && !call.isImmediate) yield this.#upkeep.changed.next;
      else if (!live.isBuilt) {
        const { size } = indexedDatabase(this.#context.keyspace);
        if (size > serverLimits.keysBuiltInMulti) throw this.#lateError(target);
        this.#upkeep.hurry();
        yield;
      } else {
        if (pass?.live !== live) pass = { live, end: live.readKeys + live.notedKeys };
        const isFarEnough = goal === 'onePass' ? live.readKeys > pass.end : goal === 'built';
        if (isFarEnough && this.#upkeep.isValid(live)) return live;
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
    const mayPause = attempts < serverLimits.slicedAttempts;
    const live = yield* this.#ready(
      call,
      target,
      mayPause && !call.isImmediate ? 'built' : 'current',
    );
    const { coordinator, clock, shards } = this.#context;
    const refusal = coordinator.stateMachine.followed.refusalOf(anyQuery, []);
    if (refusal !== null) throw new CommandError(refusal);
    const isSlotHidden = narrow?.() ?? null;
    const task = pinnedRun(this.#versions, live, work, {
      hidden: isSlotHidden && { isSlotHidden },
      hold: this.#calls.holder(call),
      isAlone: shards === null,
      isRetry: attempts > 0,
      waitFor: (wait) => this.#waiting(call, target, wait),
    });
    if (mayPause) return yield* task;
    const allowance = { clock, limitMs: serverLimits.unpausedMs, tooLong: restless };
    return withoutPause(call, task, allowance);
  }
}
