import { EvictionCandidates, isUnreadable } from '@kiwi/keyspace';
import type { EvictionCandidate, Keyspace } from '@kiwi/keyspace';
import type { MemorySettings } from '@kiwi/memory';
import { evictFrame } from '@kiwi/state-machine';
import type { Host } from '../cluster/host.ts';
import type { LogSubmitter } from '../submitting/log-submitter.ts';

/**
 * The maximum number of keys that one entry evicts, and approximate time limit for choosing them,
 * so that other work is not delayed.
 */
const evictedPerEntryMax = 1000;
const choosingMsMax = 2;
const effortMax = 8;
/** A full node asks after every batch, so steps in vain may take only this share of the time. */
const vainShare = 1 / 4;

/** Chooses the keys that a log entry evicts. */
export class EvictionChoice {
  /** After an empty choice: true if no key was found yet, and false if none may be evicted. */
  isSearching = false;
  readonly #keyspace: Keyspace;
  readonly #now: () => number;
  readonly #candidates: EvictionCandidates;
  #restsUntilMs = -Infinity;

  /**
   * @param now monotonic ms
   * @param random uniform in [0, 1)
   */
  constructor(keyspace: Keyspace, now: () => number, random: () => number) {
    this.#keyspace = keyspace;
    this.#now = now;
    this.#candidates = new EvictionCandidates(keyspace, random);
  }

  /**
   * Chooses keys that free about this many bytes, by database.
   *
   * @param onHeap count only memory on the JavaScript heap, and keep keys that use none
   */
  choose(
    bytes: number,
    onHeap: boolean,
    { maxmemoryPolicy, maxmemorySamples }: MemorySettings,
  ): Map<number, string[]> {
    const chosen = new Map<number, string[]>();
    const taken = new Set<string>();
    const isTaken = ({ db, key }: EvictionCandidate) => taken.has(`${db} ${key}`);
    const startMs = this.#now();
    if (startMs < this.#restsUntilMs) return chosen;
    // Writers wait for a large excess, so each MiB of it adds to the limits.
    const effort = Math.min(effortMax, Math.ceil(bytes / 2 ** 20));
    const endMs = startMs + choosingMsMax;
    let freed = 0;
    try {
      while (freed < bytes && taken.size < evictedPerEntryMax * effort) {
        if (taken.size % 16 === 15 && this.#now() > startMs + choosingMsMax * effort) break;
        const candidate = this.#candidates.next(maxmemoryPolicy, maxmemorySamples, isTaken, onHeap);
        if (candidate === null) {
          this.isSearching = this.#candidates.isSearching;
          if (this.isSearching && taken.size === 0 && this.#now() <= endMs) continue;
          break;
        }
        const { db, key } = candidate;
        taken.add(`${db} ${key}`);
        freed += this.#freedBy(candidate, onHeap);
        const keys = chosen.get(db);
        if (keys === undefined) chosen.set(db, [key]);
        else keys.push(key);
      }
    } catch (error) {
      // The disk reports its damage. Without keys to evict, the guard refuses writes.
      if (!isUnreadable(error)) throw error;
      this.isSearching = false;
    }
    if (chosen.size === 0)
      this.#restsUntilMs = startMs + Math.min(this.#now() - startMs, choosingMsMax) / vainShare;
    return chosen;
  }

  #freedBy({ db, key }: EvictionCandidate, onHeap: boolean): number {
    const database = this.#keyspace.databases[db];
    return (onHeap ? database?.sizes.heapMemoryOf(key) : database?.sizes.contentBytesOf(key)) ?? 0;
  }
}

export interface LoggedEvictionHost extends Host<'consensus'> {
  readonly log: LogSubmitter;
}

/** Deletes keys through a log entry. Calls back when the entry has been applied or lost. */
export function evictThroughLog(
  { consensus, log }: LoggedEvictionHost,
  keysByDatabase: ReadonlyMap<number, readonly string[]>,
  isVolatile: boolean,
  done: () => void,
): void {
  if (consensus.suspension !== null) {
    done();
    return;
  }
  const frames = Array.from(keysByDatabase, ([db, keys]) =>
    evictFrame.of({ isVolatile, keys }, db),
  );
  log.submitOwn(frames, { applied: done, lost: done });
}
