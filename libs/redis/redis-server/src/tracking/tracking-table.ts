import { mapEntryBytes, NameMap, setBytes, stringBytes } from '@kiwi/datatypes';
import { keySlot } from '@kiwi/keyspace';
import type { KeyObserver, Keyspace } from '@kiwi/keyspace';
import { isInRange } from '@kiwi/sharding';
import type { SlotRange } from '@kiwi/sharding';
import type { ServerSettings } from '../settings.ts';

/** The options of CLIENT TRACKING ON (Redis documentation, "Client-side caching"). */
export interface TrackingOptions {
  /** The connection that receives the invalidations; 0 means this one. */
  readonly redirect: number;
  /**
   * Send invalidations for all keys with these prefixes, whether read or not. Null: only for keys
   * that the connection has read.
   */
  readonly prefixes: readonly string[] | null;
  /**
   * The tracked reads: all, only those after CLIENT CACHING YES, or all but those after CLIENT
   * CACHING NO.
   */
  readonly choice: 'all' | 'optIn' | 'optOut';
  /** Send no invalidations for the connection's own changes. */
  readonly noLoop: boolean;
}

/** A connection that uses tracking. */
export interface Reader {
  readonly options: TrackingOptions;
  /** Whether the running command belongs to this connection. */
  readonly isRunning: boolean;
  /** Whether a broadcast may name a key that has changed in these databases, a bit for each. */
  admits(key: string, databases: number): boolean;
  /** Notifies the client that these keys have changed. Null means that any key may have changed. */
  invalidate(keys: readonly string[] | null): void;
}

/** The changes of a key since the last broadcast. */
interface Change {
  /** The connection that is not notified, because it alone changed the key and has NOLOOP. */
  readonly by: Reader | null;
  /** A bit for each database in which the key has changed. */
  readonly databases: number;
}

/**
 * The maximum number of keys in the table, even if the setting is higher or 0. A `Map` has room for
 * twice as many entries, but counts deleted ones until it is compacted.
 */
const keysMax = 2 ** 23;

/**
 * The maximum number of keys evicted individually at a time. Naming more of them would block the
 * node for too long.
 */
const evictedKeysMax = 10_000;

/** Memory of a reader of a key, which may be all that is left of a closed connection. */
const readerBytes = 160;

/** Memory of a key or prefix with one reader. */
export function trackedBytes(name: string): number {
  return stringBytes(name.length) + mapEntryBytes + setBytes(1) + readerBytes;
}

/** The connections that track a prefix, and the changed keys of the next broadcast. */
interface Prefix {
  readonly readers: Set<Reader>;
  readonly changed: NameMap<Change>;
}

/**
 * Tracks which connections of this node have read which keys, and notifies them of changes (Redis
 * documentation, "Client-side caching"). Reads are recorded as they run, and every node observes
 * every change as it applies it. So a client gets the invalidation of a key on the connection where
 * it read the key, after the reply that it cached. Keys are observed only while connections use
 * tracking.
 *
 * In addition to Redis's behaviour, clients are notified that any key may have changed in three
 * cases: a snapshot replaces the state, two databases are swapped, or this node loses its leader
 * and would miss changes. A connection with NOLOOP that changes a key it has read continues to
 * track that key.
 */
export class TrackingTable implements KeyObserver {
  readonly #keyspace: Keyspace;
  readonly #settings: Pick<ServerSettings, 'trackingTableKeysMax'>;
  readonly #soon: (task: () => void) => void;
  readonly #isTooLarge: () => boolean;
  readonly #active = new Set<Reader>();
  /**
   * The readers of each key, ordered by the first read. Connections that have stopped tracking are
   * skipped.
   */
  readonly #readers = new NameMap<Set<Reader>>();
  /**
   * Iterates from the oldest key to the newest. It is kept, because a new iterator would first pass
   * the holes of all deleted keys, which takes milliseconds in a large table.
   */
  #evictionOrder = this.#readers.keys();
  readonly #prefixes = new NameMap<Prefix>();
  #isBroadcastDue = false;
  #keyBytes = 0;
  #prefixBytes = 0;

  /**
   * @param soon runs a task after the current one and before any connection is read, because a
   *   broadcast must not arrive after the reply to a later command
   * @param isTooLarge whether the keys take more memory than they may
   */
  constructor(
    keyspace: Keyspace,
    settings: Pick<ServerSettings, 'trackingTableKeysMax'>,
    soon: (task: () => void) => void,
    isTooLarge: () => boolean,
  ) {
    this.#keyspace = keyspace;
    this.#settings = settings;
    this.#soon = soon;
    this.#isTooLarge = isTooLarge;
  }

  /** The number of connections that use tracking. */
  get clientCount(): number {
    return this.#active.size;
  }

  /** The number of keys read by these connections. */
  get keyCount(): number {
    return this.#readers.size;
  }

  /** The number of pairs of such a key and a connection. */
  get itemCount(): number {
    let items = 0;
    for (const readers of this.#readers.values()) items += readers.size;
    return items;
  }

  /** Estimated memory of the keys. */
  get keyBytes(): number {
    return this.#keyBytes;
  }

  /** Estimated memory of the prefixes. */
  get prefixBytes(): number {
    return this.#prefixBytes;
  }

  get prefixCount(): number {
    return this.#prefixes.size;
  }

  /** Call it again when the reader has got further prefixes. */
  add(tracking: Reader): void {
    this.#active.add(tracking);
    for (const name of tracking.options.prefixes ?? []) {
      const prefix = this.#prefixes.get(name) ?? { readers: new Set(), changed: new NameMap() };
      if (!prefix.readers.has(tracking)) this.#prefixBytes += trackedBytes(name);
      prefix.readers.add(tracking);
      this.#prefixes.set(name, prefix);
    }
    this.#keyspace.addKeyObserver(this);
  }

  remove(tracking: Reader): void {
    this.#active.delete(tracking);
    for (const name of tracking.options.prefixes ?? []) {
      const prefix = this.#prefixes.get(name);
      if (prefix?.readers.delete(tracking) === true) this.#prefixBytes -= trackedBytes(name);
      if (prefix?.readers.size === 0) this.#prefixes.delete(name);
    }
    if (this.#active.size > 0) return;
    this.#readers.clear();
    this.#keyBytes = 0;
    this.#keyspace.removeKeyObserver(this);
  }

  /** Records that a connection has read a key. It is notified once when the key changes. */
  remember(key: string, reader: Reader): void {
    const readers = this.#readers.get(key);
    if (readers?.has(reader) === true) return;
    if (readers === undefined) this.#readers.set(key, new Set([reader]));
    else readers.add(reader);
    this.#keyBytes += readers === undefined ? trackedBytes(key) : readerBytes;
    this.evict();
  }

  /**
   * Drops the oldest keys above `tracking-table-max-keys` or the limit of memory. All their readers
   * are notified, even a running one with NOLOOP, because they would miss the next change.
   */
  evict(): void {
    const limit = Math.min(this.#settings.trackingTableKeysMax || keysMax, keysMax);
    const isOver = () =>
      this.#readers.size > limit || (this.#readers.size > 0 && this.#isTooLarge());
    if (!isOver()) return;
    if (this.#readers.size - limit > evictedKeysMax) {
      this.invalidateAll();
      return;
    }
    const evicted = new Map<Reader, string[]>();
    for (let count = 0; count < evictedKeysMax && isOver(); count++) {
      const key = this.#oldestKey();
      for (const reader of this.#takeOut(key) ?? []) {
        const keys = evicted.get(reader);
        if (keys === undefined) evicted.set(reader, [key]);
        else keys.push(key);
      }
    }
    for (const [reader, keys] of evicted) reader.invalidate(keys);
  }

  keyChanged(db: number, key: string): void {
    if (this.#readers.size > 0) this.#invalidate(key);
    for (const [name, prefix] of this.#prefixes) {
      if (key.startsWith(name)) this.#changed(prefix, db, key);
    }
  }

  keyExpired(db: number, key: string): void {
    this.keyChanged(db, key);
  }

  keysCleared(): void {
    this.invalidateAll();
  }

  keysReplaced(): void {
    this.invalidateAll();
  }

  databasesSwapped(): void {
    this.invalidateAll();
  }

  /** The keys of these slots change elsewhere from now on. Null stands for any slot. */
  slotsLeft(range: SlotRange | null): void {
    if (range === null || this.#readers.size > evictedKeysMax) return this.invalidateAll();
    const keys = [...this.#readers.keys()].filter((key) => isInRange(range, keySlot(key)));
    for (const key of keys) for (const reader of this.#takeOut(key) ?? []) reader.invalidate([key]);
  }

  /** Notifies all clients that any key they have cached may have changed. */
  invalidateAll(): void {
    this.#readers.clear();
    this.#keyBytes = 0;
    for (const prefix of this.#prefixes.values()) prefix.changed.clear();
    for (const tracking of this.#active) tracking.invalidate(null);
  }

  #oldestKey(): string {
    const next = this.#evictionOrder.next();
    if (next.done !== true) return next.value;
    this.#evictionOrder = this.#readers.keys();
    return this.#evictionOrder.next().value ?? '';
  }

  /** Forgets a key and returns its readers. */
  #takeOut(key: string): ReadonlySet<Reader> | undefined {
    const readers = this.#readers.get(key);
    if (readers === undefined) return undefined;
    this.#readers.delete(key);
    this.#keyBytes -= trackedBytes(key) + (readers.size - 1) * readerBytes;
    return readers;
  }

  #invalidate(key: string): void {
    const readers = this.#takeOut(key);
    if (readers === undefined) return;
    for (const reader of readers) {
      if (reader.options.noLoop && reader.isRunning) this.remember(key, reader);
      else reader.invalidate([key]);
    }
  }

  #changed({ readers, changed }: Prefix, db: number, key: string): void {
    let by: Reader | null = null;
    for (const reader of readers) if (reader.options.noLoop && reader.isRunning) by = reader;
    const earlier = changed.get(key) ?? { by, databases: 0 };
    changed.set(key, {
      by: earlier.by === by ? by : null,
      databases: earlier.databases | (1 << db),
    });
    if (this.#isBroadcastDue) return;
    this.#isBroadcastDue = true;
    this.#soon(() => this.#broadcast());
  }

  #broadcast(): void {
    this.#isBroadcastDue = false;
    for (const { readers, changed } of this.#prefixes.values()) {
      if (changed.size === 0) continue;
      for (const reader of readers) {
        const keys: string[] = [];
        for (const [key, { by, databases }] of changed)
          if (by !== reader && reader.admits(key, databases)) keys.push(key);
        if (keys.length > 0) reader.invalidate(keys);
      }
      changed.clear();
    }
  }
}
