import { sumOf } from '@kiwi/kernel';
import type { KeyObserver } from '@kiwi/keyspace';
import type { Services } from '@kiwi/redis-server';
import type { Job, Slices } from '../calls/slices.ts';
import { Signal } from '../calls/task.ts';
import type { Task } from '../calls/task.ts';
import { backfill, treeOf } from './backfill.ts';
import { HeldWriters } from './held-writers.ts';
import { IndexSet } from './index-set.ts';
import type { LiveIndex } from './live-index.ts';

/** Slices grow once noted keys have waited this long. */
const urgentLagMs = 50;
/** With more noted keys in one index, the pipelines that write them must wait. */
const holdingKeys = 256;

/** A backfill and its indexes. */
interface Walk {
  readonly indexes: readonly LiveIndex[];
  readonly task: Task;
  isWaiting: boolean;
}

type Context = Services<'clock' | 'coordinator' | 'keyspace' | 'logger' | 'memory' | 'random'>;

/**
 * Keeps the indexes of this node equal to its data. Inside `apply`, it only notes keys and sets
 * flags. Its job indexes the noted keys, and gives the time that is left to the backfill.
 */
export class Upkeep implements Job {
  readonly indexes: IndexSet;
  /** It is raised when a build has begun, has ended or is complete. */
  readonly changed = new Signal();
  readonly #context: Context;
  readonly #slices: Slices;
  readonly #writers: HeldWriters;
  readonly #unsubscribe: () => void;
  /** The builds whose backfill has begun. The others need no notes, as it will see every key. */
  readonly #noting = new Set<LiveIndex>();
  #tree = treeOf([]);
  /** The builds that may have work. Each gets a step in turn. */
  readonly #busy = new Set<LiveIndex>();
  /** The reads from disk after which the job wakes up. */
  readonly #awaited = new WeakSet<Promise<unknown>>();
  #walk: Walk | null = null;
  #hasUnwalked = false;
  #isQueued = false;
  #isCatalogChanged = true;
  #areKeysReplaced = false;
  /** Whether the node has its data anew, and not all of their indexes yet. */
  #isRestoring = true;
  #behindSinceMs: number | null = null;
  #isStopped = false;

  readonly #observer: KeyObserver = {
    keyChanged: (db, key, change) => {
      if (db === 0 && change !== 'signalled') this.#tree.match(key, this.#note);
    },
    keyExpired: (db, key) => {
      if (db === 0) this.#tree.match(key, this.#note);
    },
    // A followed Redis deletes an overdue key, and only this tells of it.
    keyWillExpire: (db, key) => {
      if (db === 0) this.#tree.match(key, this.#note);
    },
    keyMoved: (db, key) => {
      if (db === 0) this.#tree.match(key, this.#note);
    },
    keysCleared: (db) => {
      if (db === null || db === 0) this.#keysReplaced();
    },
    databasesSwapped: (a, b) => {
      if (a === 0 || b === 0) this.#keysReplaced();
    },
    keysReplaced: () => {
      this.#isRestoring = true;
      this.#keysReplaced();
    },
  };

  constructor(context: Context, slices: Slices) {
    this.#context = context;
    this.#slices = slices;
    this.#writers = new HeldWriters(context, () =>
      sumOf([...this.#noting], (live) => live.notedKeys),
    );
    this.indexes = new IndexSet(context, () => this.#buildsChanged());
    const { catalog } = context.coordinator.stateMachine;
    this.#unsubscribe = catalog.onChanged(() => {
      this.#isCatalogChanged = true;
      this.wake();
    });
    if (catalog.current.indexes.length > 0) this.wake();
  }

  /** For how long there have been noted keys without a break. */
  get lagMs(): number {
    return this.#behindSinceMs === null ? 0 : this.#context.clock.now() - this.#behindSinceMs;
  }

  /** A node that is restoring its indexes is not ready, so few clients mind longer slices. */
  get isUrgent(): boolean {
    return this.lagMs > urgentLagMs || (this.#isRestoring && this.#walk !== null);
  }

  /**
   * Whether the indexes that came with the node's data are still being built. Ask it only when the
   * node has caught up with the log. A later index does not count, as all members build it at once.
   */
  isRestoring(): boolean {
    if (!this.#isRestoring) return false;
    const isBuilding = this.indexes.all.some(
      ({ live, faults }) => live?.isBuilt === false && faults === 0,
    );
    const { indexes } = this.#context.coordinator.stateMachine.catalog.current;
    return (this.#isRestoring = isBuilding || (this.isOutdated && indexes.length > 0));
  }

  /** Whether `refresh` has anything to do. No view is valid then. */
  get isOutdated(): boolean {
    return this.#areKeysReplaced || this.#isCatalogChanged;
  }

  /** Whether what a build says of the keys may still be used. */
  isValid(live: LiveIndex): boolean {
    return !live.isEnded && !this.#areKeysReplaced && !live.isLost;
  }

  /** Acts on what `apply` has flagged. */
  refresh(): void {
    if (!this.isOutdated || this.#isStopped) return;
    if (this.#areKeysReplaced) this.indexes.forget();
    this.#areKeysReplaced = this.#isCatalogChanged = false;
    const { indexes } = this.#context.coordinator.stateMachine.catalog.current;
    this.indexes.follow(indexes, this.#isRestoring);
    for (const live of this.#noting) if (live.isBehind) this.#busy.add(live);
  }

  /** Does one step for a build that is behind or lost. It may end the build. */
  advance(live: LiveIndex, mayWait: boolean): void {
    const kept = this.indexes.get(live.stored.name);
    if (live.isLost && kept?.live === live) return this.indexes.rebuild(kept);
    try {
      const startMs = this.#context.clock.now();
      live.step(mayWait);
      live.work.indexingMs += this.#context.clock.now() - startMs;
      this.indexes.checkRoom(live);
    } catch (error) {
      this.indexes.fail(live, error);
    }
  }

  /** Does one step of the backfill, even if that must block for the disk. */
  hurry(): void {
    if (this.#walk !== null) this.#walk.isWaiting = false;
    this.#stepWalk();
  }

  /** Makes the job run soon, and look at this build. */
  wake(live?: LiveIndex): void {
    if (live?.isEnded === false) this.#busy.add(live);
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#slices.later(this);
  }

  run(isOver: () => boolean): boolean {
    this.refresh();
    let goesOn = this.#step(isOver);
    while (goesOn && !isOver()) goesOn = this.#step(isOver);
    return (this.#isQueued = goesOn);
  }

  stop(): void {
    this.#isStopped = true;
    this.#unsubscribe();
    this.#writers.release();
    this.indexes.follow([], false);
  }

  readonly #note = (live: LiveIndex, key: string): void => {
    this.#behindSinceMs ??= this.#context.clock.now();
    this.#noteFound(live, key);
    if (live.notedKeys > holdingKeys) this.#writers.holdRunning();
  };

  /** The keys of a backfill are no reason to slow writes down. */
  readonly #noteFound = (live: LiveIndex, key: string): void => {
    if (!live.isEnded) live.note(key);
    this.wake(live);
  };

  #keysReplaced(): void {
    this.#areKeysReplaced = true;
    this.wake();
  }

  /** Returns whether there is more to do without a wait. */
  #step(isOver: () => boolean): boolean {
    let hasWorked = false;
    let isBehind = false;
    for (const live of this.#busy) {
      const isReading = live.reading !== null;
      if (!isReading && (live.isBehind || live.isLost)) this.advance(live, true);
      if (live.isEnded) continue;
      const hasCompacted = this.#compact(live);
      if (live.reading !== null) this.#wakeAfter(live);
      else if (!live.isBehind && !hasCompacted) this.#busy.delete(live);
      isBehind ||= live.isBehind;
      hasWorked ||= hasCompacted || (live.isBehind && live.reading === null);
      if (this.#busy.size > 1 && isOver()) return true;
    }
    if (isBehind) return hasWorked;
    this.#behindSinceMs = null;
    this.#writers.release();
    return this.#stepWalk() || hasWorked;
  }

  #wakeAfter(live: LiveIndex): void {
    const { reading } = live;
    if (reading === null || this.#awaited.has(reading)) return;
    this.#awaited.add(reading);
    void reading.then(() => this.wake(live));
  }

  #compact(live: LiveIndex): boolean {
    try {
      return live.compact(this.#context.clock);
    } catch (error) {
      this.indexes.fail(live, error);
      return false;
    }
  }

  /** All builds that wait for a backfill share the next one. */
  #stepWalk(): boolean {
    const walk = (this.#walk ??= this.#nextWalk());
    if (walk === null || walk.isWaiting) return false;
    try {
      const { done, value } = walk.task.next();
      if (done === true) {
        this.#walk = null;
        for (const live of walk.indexes) this.indexes.built(live);
        this.changed.raise();
      } else if (value !== undefined) {
        walk.isWaiting = true;
        void value.then(() => {
          walk.isWaiting = false;
          this.wake();
        });
      }
    } catch (error) {
      this.#walk = null;
      for (const live of walk.indexes) this.indexes.fail(live, error);
    }
    return true;
  }

  #nextWalk(): Walk | null {
    if (!this.#hasUnwalked) return null;
    this.#hasUnwalked = false;
    const indexes = this.indexes.builds.filter((live) => !this.#noting.has(live));
    if (indexes.length === 0) return null;
    for (const live of indexes) this.#noting.add(live);
    this.#observe();
    const task = backfill(this.#context.keyspace, indexes, this.#noteFound);
    return { indexes, task, isWaiting: false };
  }

  #buildsChanged(): void {
    for (const live of this.#noting) {
      if (!live.isEnded) continue;
      this.#noting.delete(live);
      this.#busy.delete(live);
    }
    this.#hasUnwalked = true;
    this.#observe();
    this.changed.raise();
    this.wake();
  }

  /** A node without an index has no observer, so its writes pay nothing. */
  #observe(): void {
    const { keyspace } = this.#context;
    this.#tree = treeOf(this.#noting);
    if (this.#noting.size > 0) keyspace.addKeyObserver(this.#observer);
    else keyspace.removeKeyObserver(this.#observer);
  }
}
