import type { maxmemoryPolicies } from '@kiwi/kernel';
import type { AccessKind } from './access/access-table.ts';
import type { Database } from './database.ts';
import { slotCount } from './key-slot.ts';
import type { Keyspace } from './keyspace.ts';
import { KeySweep } from './table/key-sweep.ts';
import type { WantedKeys } from './table/key-sweep.ts';
import type { Table } from './table/table.ts';

/** Which keys may be evicted at the memory limit: all, or only those with a deadline. */
export type EvictionPolicy = (typeof maxmemoryPolicies)[number];

/** Whether only keys with a deadline may be evicted. */
export function isVolatile(policy: EvictionPolicy): boolean {
  return policy.startsWith('volatile-');
}

/** Which access data the policy needs. */
export function accessKindOf(policy: EvictionPolicy): AccessKind | null {
  if (policy.endsWith('-lru')) return 'recency';
  if (policy.endsWith('-lrm')) return 'modification';
  return policy.endsWith('-lfu') ? 'frequency' : null;
}

/** A key that may be evicted. */
export interface EvictionCandidate {
  readonly db: number;
  readonly key: string;
}

type IsTaken = (candidate: EvictionCandidate) => boolean;

interface ScoredCandidate extends EvictionCandidate {
  /** Keys with a higher score are evicted first. */
  readonly score: number;
}

/** The number of best candidates kept from earlier samples. */
const poolMax = 16;
/** After this many samples without a candidate, the sweeps take over. */
const emptySamplesMax = 8;
/** The work of all sweeps for one candidate, which takes under a millisecond, and of each. */
const sweepWork = 16_384;
const sweepWorkMin = 128;

/**
 * Chooses keys to evict as Redis does. It draws a few keys and keeps the best unused candidates for
 * the next call. The choice comes close to the best of all keys, at a cost that does not depend on
 * their number.
 *
 * Random samples miss rare keys, such as a few values on the heap among many small ones. A sweep of
 * each database supplies those, and only its whole round shows that there is none.
 */
export class EvictionCandidates {
  /** After {@link next} has returned null: whether a further call may still find a key. */
  isSearching = false;
  private readonly keyspace: Keyspace;
  private readonly random: () => number;
  private policy: EvictionPolicy = 'noeviction';
  /** The candidates are in ascending order of score. */
  private pool: ScoredCandidate[] = [];
  private nextDatabase = 0;
  private onHeap = false;
  private readonly sweeps = new WeakMap<Table, KeySweep>();
  /** By database, the slots that its sweep has passed in the present search. */
  private readonly searchedSlots = new Map<number, number>();

  /** @param random uniform in [0, 1) */
  constructor(keyspace: Keyspace, random: () => number) {
    this.keyspace = keyspace;
    this.random = random;
  }

  /**
   * The next key to evict; null if this step has found none.
   *
   * @param samples keys to draw from each database
   * @param isTaken whether a key was already chosen and is not deleted yet
   * @param onHeap take only keys that use the JavaScript heap
   */
  next(
    policy: EvictionPolicy,
    samples: number,
    isTaken: IsTaken,
    onHeap = false,
  ): EvictionCandidate | null {
    if (policy !== this.policy || onHeap !== this.onHeap) {
      this.pool = [];
      this.searchedSlots.clear();
    }
    this.policy = policy;
    this.onHeap = onHeap;
    const isExpiring = isVolatile(policy);
    for (let tries = 0; tries < emptySamplesMax && !onHeap; tries++) {
      if (policy.endsWith('-random')) this.drawOne(isExpiring);
      else this.draw(samples, isExpiring);
      const best = this.takeBest(isTaken);
      if (best !== null) return best;
    }
    this.sweep(samples, { isExpiring, onHeap }, isTaken);
    return this.takeBest(isTaken);
  }

  private takeBest(isTaken: IsTaken): EvictionCandidate | null {
    for (let best = this.pool.pop(); best !== undefined; best = this.pool.pop()) {
      if (!this.mayGo(best) || isTaken(best)) continue;
      if (this.searchedSlots.size > 0) this.searchedSlots.clear();
      return best;
    }
    return null;
  }

  /** Adds the next keys of each database to the pool. Those with more to offer get more time. */
  private sweep(samples: number, wanted: WantedKeys, isTaken: IsTaken): void {
    const databases = this.keyspace.databases.filter((db) => weightOf(db, wanted) > 0);
    const totalWeight = databases.reduce((sum, db) => sum + weightOf(db, wanted), 0);
    this.isSearching = false;
    for (const db of databases) {
      const work = Math.max(sweepWorkMin, (sweepWork * weightOf(db, wanted)) / totalWeight);
      let met = 0;
      let added = 0;
      const passed = this.sweepOf(db).step(wanted, work, (key) => {
        const candidate = { db: db.index, key, score: this.scoreOf(db, key) };
        if (!this.mayGo(candidate)) return true;
        met++;
        if (isTaken(candidate)) return true;
        this.add(candidate);
        return ++added < samples;
      });
      const searched = met > 0 ? 0 : (this.searchedSlots.get(db.index) ?? 0) + passed;
      this.searchedSlots.set(db.index, searched);
      // A search may begin in the middle of a slot, so it passes that one twice.
      if (searched <= slotCount) this.isSearching = true;
    }
    if (!this.isSearching) this.searchedSlots.clear();
  }

  private sweepOf({ contents }: Database): KeySweep {
    return this.sweeps.getOrInsertComputed(contents, () => new KeySweep(contents));
  }

  /** Draws a key from the databases in turn. */
  private drawOne(isExpiring: boolean): void {
    const { databases } = this.keyspace;
    for (let i = 0; i < databases.length; i++) {
      const db = databases[this.nextDatabase++ % databases.length] as Database;
      const [key] = sampleOf(db, 1, this.random, isExpiring);
      if (key === undefined) continue;
      this.pool.push({ db: db.index, key, score: 0 });
      return;
    }
  }

  private draw(samples: number, isExpiring: boolean): void {
    for (const db of this.keyspace.databases) {
      if (db.contents.counts.keys === 0) continue;
      for (const key of sampleOf(db, samples, this.random, isExpiring)) {
        this.add({ db: db.index, key, score: this.scoreOf(db, key) });
      }
    }
  }

  private add(candidate: ScoredCandidate): void {
    const { pool } = this;
    if (pool.length === poolMax && candidate.score < (pool[0] as ScoredCandidate).score) return;
    if (pool.some(({ db, key }) => db === candidate.db && key === candidate.key)) return;
    let place = pool.length;
    while (place > 0 && (pool[place - 1] as ScoredCandidate).score > candidate.score) place--;
    pool.splice(place, 0, candidate);
    if (pool.length > poolMax) pool.shift();
  }

  private scoreOf(db: Database, key: string): number {
    if (this.policy.endsWith('-random')) return this.random();
    if (this.policy === 'volatile-ttl') return -(db.deadline(key) ?? 0);
    // Nobody has used a key for long if it has left memory.
    if (this.keyspace.disk !== null && !db.isInMemory(key)) return Infinity;
    return this.policy.endsWith('-lfu')
      ? -(db.accesses.frequency(key) ?? 0)
      : db.accesses.idleMs(key);
  }

  private mayGo({ db, key }: EvictionCandidate): boolean {
    if (this.keyspace.moving.isResting(db, key)) return false;
    const database = this.keyspace.databases[db] as Database;
    if (this.onHeap && database.sizes.heapMemoryOf(key) === 0) return false;
    return isVolatile(this.policy) ? database.deadline(key) !== null : database.has(key);
  }
}

/** How much a database has to offer, compared with others. With 0, it has no wanted key. */
function weightOf({ contents }: Database, { isExpiring, onHeap }: WantedKeys): number {
  const { counts, memory, stored } = contents;
  const keys = isExpiring ? counts.expiring : counts.keys;
  return keys > 0 && onHeap && stored === null ? memory.valueBytes : keys;
}

function sampleOf(
  db: Database,
  count: number,
  random: () => number,
  isExpiring: boolean,
): readonly string[] {
  const keys: string[] = [];
  db.sample(count, random, isExpiring, keys);
  return keys;
}
