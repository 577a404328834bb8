import {
  grownArrayBytes,
  mapBytes,
  mapEntryBytes,
  NameMap,
  objectBytes,
  setBytes,
  stringBytes,
} from '@kiwi/datatypes';
import type { Keyspace, KeyObserver } from '@kiwi/keyspace';

/** One run of a node's process. */
export interface Incarnation {
  readonly node: number;
  readonly incarnation: number;
}

/** A watcher in a checkpoint. */
export interface StoredWatch extends Incarnation {
  readonly watcher: number;
  readonly broken: boolean;
  readonly keys: readonly StoredWatchedKey[];
}

/** `wasVisible`: the key existed when the watch began. */
export type StoredWatchedKey = readonly [db: number, key: string, wasVisible: boolean];

/** Memory of a key that is watched or waited for. Its text counts again for checkpoints. */
export function observedKeyBytes(key: string): number {
  return 2 * (stringBytes(key.length) + mapEntryBytes) + setBytes(1);
}

/** Memory of a watcher without its keys. */
const watcherBytes = mapEntryBytes + objectBytes(2) + grownArrayBytes(1) + mapBytes(0);

/** The keys of one watcher. */
class WatchSet {
  /** Whether each key existed when the watch began, by database. */
  readonly keys: NameMap<boolean>[] = [];
  /** One of the keys has changed. Which one does not matter. */
  broken = false;
}

interface OfIncarnation {
  readonly incarnation: number;
  readonly sets: Map<number, WatchSet>;
}

/**
 * The keys that connections watch (WATCH), part of the replicated state. WATCH, UNWATCH and EXEC
 * are log entries. So all nodes agree whether the keys of a transaction have changed, even when the
 * connection's node is a follower or the leader changes. Keys are observed only while they are
 * watched.
 *
 * A key counts as changed when a command stored, removed or was about to change its value or its
 * deadline. It also counts as changed when it existed at WATCH and no longer exists at EXEC,
 * because of expiry or FLUSHALL. As in Redis, a key that was already expired at WATCH may be
 * deleted in the meantime.
 */
export class Watches implements KeyObserver {
  readonly #keyspace: Keyspace;
  readonly #incarnations = new Map<number, OfIncarnation>();
  /** The watchers of each key, by database. */
  readonly #watchers: NameMap<Set<WatchSet>>[];
  #memoryBytes = 0;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
    this.#watchers = keyspace.databases.map(() => new NameMap());
  }

  /** Estimated memory of the watchers and their keys. */
  get memoryBytes(): number {
    let bytes = this.#memoryBytes;
    for (const { sets } of this.#incarnations.values()) bytes += sets.size * watcherBytes;
    return bytes;
  }

  /**
   * Adds keys to a watcher: the keys that a connection watches from its first WATCH until EXEC,
   * UNWATCH or its end.
   * @param watcher a number that is never reused in this incarnation of the node
   */
  watch(run: Incarnation, watcher: number, db: number, keys: readonly string[]): void {
    const set = this.#setOf(run, watcher);
    for (const key of keys) {
      const isVisible = this.#keyspace.databases[db]?.has(key) === true;
      this.#add(set, db, key, isVisible);
    }
    this.#observeWhileNeeded();
  }

  /** Works like {@link watch}, but the keys count as changed at once. */
  watchInVain(run: Incarnation, watcher: number): void {
    this.#break(this.#setOf(run, watcher));
  }

  /** The keys that pass this test count as changed. */
  breakThoseOf(isConcerned: (db: number, key: string) => boolean): void {
    for (const [db, byKey] of this.#watchers.entries()) {
      for (const key of [...byKey.keys()]) if (isConcerned(db, key)) this.keyChanged(db, key);
    }
  }

  has(run: Incarnation, watcher: number): boolean {
    return this.#setsOf(run)?.has(watcher) === true;
  }

  /** Ends a watcher. Returns true when it watched keys and none of them has changed. */
  release(run: Incarnation, watcher: number): boolean {
    const sets = this.#setsOf(run);
    const set = sets?.get(watcher);
    if (set === undefined) return false;
    sets?.delete(watcher);
    const intact = !set.broken && this.#allAreThere(set);
    this.#forgetKeys(set);
    this.#observeWhileNeeded();
    return intact;
  }

  /** Removes the watchers of earlier incarnations of the node, whose connections are gone. */
  incarnationBegan({ node, incarnation }: Incarnation): void {
    const known = this.#incarnations.get(node);
    if (known === undefined || known.incarnation >= incarnation) return;
    for (const set of known.sets.values()) this.#forgetKeys(set);
    this.#incarnations.delete(node);
    this.#observeWhileNeeded();
  }

  /** Expired and flushed keys need no notice, because EXEC checks whether the keys still exist. */
  keyChanged(db: number, key: string): void {
    const watchers = this.#watchers[db]?.get(key);
    if (watchers === undefined) return;
    for (const set of [...watchers]) this.#break(set);
  }

  databasesSwapped(a: number, b: number): void {
    const swapped = [this.#keyspace.databases[a], this.#keyspace.databases[b]];
    for (const db of [a, b]) {
      for (const key of [...(this.#watchers[db]?.keys() ?? [])]) {
        if (swapped.some((database) => database?.has(key) === true)) this.keyChanged(db, key);
      }
    }
  }

  /** All watches, sorted by node. Part of a checkpoint. */
  list(): readonly StoredWatch[] {
    const runs = [...this.#incarnations].sort(([a], [b]) => a - b);
    return runs.flatMap(([node, { incarnation, sets }]) =>
      [...sets].map(([watcher, { broken, keys }]) => ({
        node,
        incarnation,
        watcher,
        broken,
        keys: keys.flatMap((byKey, db) =>
          Array.from(byKey, ([key, wasVisible]) => [db, key, wasVisible] as const),
        ),
      })),
    );
  }

  /** Restores the result of `list`, possibly from another node. */
  replaceWith(watches: readonly StoredWatch[]): void {
    this.#incarnations.clear();
    this.#memoryBytes = 0;
    for (const byKey of this.#watchers) byKey.clear();
    for (const { watcher, broken, keys, ...run } of watches) {
      const set = this.#setOf(run, watcher);
      for (const [db, key, wasVisible] of keys) this.#add(set, db, key, wasVisible);
      set.broken = broken;
    }
    this.#observeWhileNeeded();
  }

  #setOf(run: Incarnation, watcher: number): WatchSet {
    this.incarnationBegan(run);
    let known = this.#incarnations.get(run.node);
    if (known === undefined) {
      known = { incarnation: run.incarnation, sets: new Map() };
      this.#incarnations.set(run.node, known);
    }
    let set = known.sets.get(watcher);
    if (set === undefined) known.sets.set(watcher, (set = new WatchSet()));
    return set;
  }

  #setsOf({ node, incarnation }: Incarnation): Map<number, WatchSet> | undefined {
    const run = this.#incarnations.get(node);
    return run?.incarnation === incarnation ? run.sets : undefined;
  }

  #add(set: WatchSet, db: number, key: string, wasVisible: boolean): void {
    const watchers = this.#watchers[db];
    if (watchers === undefined) return;
    const keys = (set.keys[db] ??= new NameMap());
    if (set.broken || keys.has(key)) return;
    keys.set(key, wasVisible);
    this.#memoryBytes += observedKeyBytes(key);
    let sets = watchers.get(key);
    if (sets === undefined) watchers.set(key, (sets = new Set()));
    sets.add(set);
  }

  #allAreThere(set: WatchSet): boolean {
    return set.keys.every((keys, db) => {
      for (const [key, wasVisible] of keys) {
        if (wasVisible && this.#keyspace.databases[db]?.has(key) !== true) return false;
      }
      return true;
    });
  }

  #break(set: WatchSet): void {
    set.broken = true;
    this.#forgetKeys(set);
  }

  #forgetKeys(set: WatchSet): void {
    set.keys.forEach((keys, db) => {
      const watchers = this.#watchers[db];
      for (const key of keys.keys()) {
        const sets = watchers?.get(key);
        sets?.delete(set);
        this.#memoryBytes -= observedKeyBytes(key);
        if (sets?.size === 0) watchers?.delete(key);
      }
    });
    set.keys.length = 0;
  }

  #observeWhileNeeded(): void {
    const isNeeded = this.#watchers.some((byKey) => byKey.size > 0);
    if (isNeeded) this.#keyspace.addKeyObserver(this);
    else this.#keyspace.removeKeyObserver(this);
  }
}
