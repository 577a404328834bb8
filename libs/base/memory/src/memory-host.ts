import type { Data, MemorySettings } from './limits.ts';

/** What this library needs of a node. */
export interface MemoryHost {
  readonly node: string;
  readonly data: Data;
  /** Returns the time in monotonic ms. */
  readonly now: () => number;
  readonly leader: () => string | null;
  readonly otherVoters: () => readonly string[];
  /** Whether the cluster follows a Redis. Like any replica, it then ignores `maxmemory`. */
  readonly isFollowing: () => boolean;
  /** Sends a report to the members that it concerns. Returns false if the leader cannot get it. */
  readonly send: (report: Uint8Array) => boolean;
  /** Whether the log is deleting expired data, which frees an unknown amount of memory. */
  readonly hasExpiryBacklog: () => boolean;
  readonly canTrimFeeds: () => boolean;
  /** Sets `feeds.roomBytes` through a log entry, which may be lost. */
  readonly setFeedCapacity: (bytes: number) => void;
  /** Keeps the record of accesses that the eviction policy needs. */
  readonly followPolicy: (settings: MemorySettings) => void;
  /** If it finds keys, it logs their eviction, and calls back when that is applied or lost. */
  evict(bytes: number, onHeap: boolean, done: () => void): 'found' | 'searching' | 'none';
}
