import type { Database } from '@kiwi/keyspace';

/**
 * The memory that commands may still take. For a logged command it is replicated state, so all
 * figures that are given to it must follow from content alone. A read has the room of its node.
 */
export interface CommandCapacity {
  /** What one command may hold while it runs. */
  readonly freeBytes: number;
  /** Whether the running command may hold so much. If not, it must throw `insufficientMemory`. */
  fits(bytes: number, isOnHeap?: boolean): boolean;
  /**
   * Reserves what a key is about to gain or to be replaced with. It may look up that key.
   * @throws insufficientMemory, so call it before any change and any reply
   */
  reserve(db: Database, key: string, bytes: number): void;
  /** Counts the arguments of a script's write. Returns whether they need a reservation. */
  scriptWrites(bytes: number): boolean;
  /** A value is about to get another name, and takes its reservation along. */
  move(from: Database, source: string, to: Database, target: string): void;
  /** Two databases have exchanged their keys. */
  swap(first: number, second: number): void;
  /** Takes back what reserved keys have freed since. Returns whether there was any. */
  reclaim(): boolean;
  /** Drops old records of feeds, if that helps a command that has found no room. */
  trimFeeds(): boolean;
  /** Call it after each command, when no value is in use. */
  commandEnded?(): void;
}
