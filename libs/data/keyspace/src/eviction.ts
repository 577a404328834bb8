import type { evictionPolicies } from '@kiwi/kernel';
import type { AccessKind } from './access/access-table.ts';
import type { Database } from './database.ts';
import type { Keyspace } from './keyspace.ts';

/** Which keys may be evicted at the memory limit: all, or only those with a deadline. */
export type EvictionPolicy = (typeof evictionPolicies)[number];

/** Whether only keys with a deadline may be evicted. */
export function isVolatile(policy: EvictionPolicy): boolean {
  return policy.startsWith('volatile-');
}

/** Which access data the policy needs. */
export function accessKindOf(policy: EvictionPolicy): AccessKind | null {
  if (policy.endsWith('-lru')) return 'recency';
  return policy.endsWith('-lfu') ? 'frequency' : null;
}

/** A key that may be evicted. */
export interface EvictionCandidate {
  readonly db: number;
  readonly key: string;
}

interface ScoredCandidate extends EvictionCandidate {
  /** Keys with a higher score are evicted first. */
  readonly score: number;
}

/** The number of best candidates kept from earlier samples. */
const poolMax = 16;
/** After this many samples without a candidate, there is none. */
const emptySamplesMax = 8;

/**
 * Chooses keys to evict as Redis does. It draws a few keys and keeps the best unused candidates for
 * the next call. The choice comes close to the best of all keys, at a cost that does not depend on
 * their number.
 */
export class EvictionCandidates {
  private readonly keyspace: Keyspace;
  private readonly random: () => number;
  private policy: EvictionPolicy = 'noeviction';
  /** The candidates are in ascending order of score. */
  private pool: ScoredCandidate[] = [];
  private nextDatabase = 0;

  /** @param random uniform in [0, 1) */
  constructor(keyspace: Keyspace, random: () => number) {
    this.keyspace = keyspace;
    this.random = random;
  }

  /**
   * The next key to evict; null if there is none.
   *
   * @param samples keys to draw from each database
   * @param isTaken whether a key was already chosen and is not deleted yet
   */
  next(
    policy: EvictionPolicy,
    samples: number,
    isTaken: (candidate: EvictionCandidate) => boolean,
  ): EvictionCandidate | null {
    if (policy !== this.policy) this.pool = [];
    this.policy = policy;
    for (let tries = 0; tries < emptySamplesMax; tries++) {
      if (policy.endsWith('-random')) this.drawOne(isVolatile(policy));
      else this.draw(samples, isVolatile(policy));
      for (let best = this.pool.pop(); best !== undefined; best = this.pool.pop()) {
        if (this.mayGo(best) && !isTaken(best)) return best;
      }
    }
    return null;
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
      for (const key of sampleOf(db, samples, this.random, isExpiring)) {
        this.add({ db: db.index, key, score: this.scoreOf(db, key) });
      }
    }
  }

  private add(candidate: ScoredCandidate): void {
    const { pool } = this;
    if (pool.some(({ db, key }) => db === candidate.db && key === candidate.key)) return;
    let place = pool.length;
    while (place > 0 && (pool[place - 1] as ScoredCandidate).score > candidate.score) place--;
    pool.splice(place, 0, candidate);
    if (pool.length > poolMax) pool.shift();
  }

  private scoreOf(db: Database, key: string): number {
    if (this.policy === 'volatile-ttl') return -(db.deadline(key) ?? 0);
    // Nobody has used a key for long if it has left memory.
    if (!db.isInMemory(key)) return Infinity;
    return this.policy.endsWith('-lfu') ? -(db.frequency(key) ?? 0) : db.idleMs(key);
  }

  private mayGo({ db, key }: EvictionCandidate): boolean {
    if (this.keyspace.isResting(db, key)) return false;
    const database = this.keyspace.databases[db] as Database;
    return isVolatile(this.policy) ? database.deadline(key) !== null : database.has(key);
  }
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
