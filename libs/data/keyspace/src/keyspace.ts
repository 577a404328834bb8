import { sumOf } from '@kiwi/kernel';
import { AccessTable } from './access/access-table.ts';
import type { AccessKind, FrequencySettings } from './access/access-table.ts';
import type { KeyspaceCut } from './checkpoint/keyspace-cut.ts';
import { markPageDirty } from './checkpoint/mark-page-dirty.ts';
import { allDatabasesMax, databaseCount, tokensAt } from './database-numbers.ts';
import { Database } from './database.ts';
import { inMemory } from './disk/disk-settings.ts';
import type { DiskSettings } from './disk/disk-settings.ts';
import type { DiskStore } from './disk/disk-store.ts';
import { beginMoveToDisk } from './disk/move-to-disk.ts';
import type { LoadedKeyspace } from './disk/open-runs.ts';
import type { RunsCut } from './disk/runs-cut.ts';
import { storedOf } from './disk/stored-table.ts';
import { partSeed } from './entries/key-hash.ts';
import { KeyWarmer } from './entries/key-warmer.ts';
import { Feeds } from './feeds/feeds.ts';
import { KeyExpiry } from './key-expiry.ts';
import type { KeyEventListener, KeyObserver } from './key-observer.ts';
import { KeyspaceClock } from './keyspace-clock.ts';
import { KeyspaceCuts } from './keyspace-cuts.ts';
import { LookupCounter } from './lookup-counter.ts';
import { MovingSlots } from './moving-slots.ts';
import { newestRevision, revision } from './revision.ts';
import type { Revision } from './revision.ts';
import { ChangeTracker } from './table/change-tracker.ts';
import { Table } from './table/table.ts';
import { Tidying } from './tidying.ts';
import type { WaitingConsumers } from './waiting-consumers.ts';

/** A small document takes up to 60 times its packed size while it is open. */
const openBytesMax = 2 * 1024 * 1024;
/** Moving this many keys to disk takes 10 to 20 ms. */
const movedPerStep = 16_384;

/** Everything a node stores: sixteen databases, their feeds and their shared clock. */
export class Keyspace {
  readonly clock = new KeyspaceClock();
  readonly lookups = new LookupCounter();
  /**
   * Number of deleted keys and large collections whose memory is freed in the background, as Redis
   * counts them (INFO's `lazyfreed_objects`). Belongs to the node; not replicated.
   */
  lazyFreedObjects = 0;
  /** Whether commands obey the limits of size for data on disk. It is replicated state. */
  hasSizeLimits = false;
  waitingConsumers: WaitingConsumers | null = null;
  readonly #expected: KeyWarmer;
  readonly databases: readonly Database[];
  readonly feeds: Feeds;
  readonly moving: MovingSlots;
  /** The databases of the clients, and then the hidden ones of the feeds and of the tokens. */
  allDatabases: readonly Database[];
  /** All but that of the feeds. Their keys expire, and belong to the shard that has their slot. */
  slottedDatabases: readonly Database[];
  /** A command alternates between its token and its keys, so each kind has its own warmer. */
  #expectedTokens: KeyWarmer | null = null;

  /** The seed of the hash tables. It affects only their speed. */
  readonly hashSeed: number;
  #revision = newestRevision;
  #tracker: ChangeTracker;
  #diskSettings = inMemory;
  /** The records on disk, or null while all keys are in memory. Only the keyspace changes it. */
  disk: DiskStore | null = null;
  readonly #cuts: KeyspaceCuts = new KeyspaceCuts(this);
  /** Creates the access table for a number of keys; null while accesses are not tracked. */
  #newAccess: ((keys: number) => AccessTable) | null = null;
  #observers: readonly KeyObserver[] = [];
  readonly #tidying: Tidying = new Tidying(this);
  readonly #expiry: KeyExpiry = new KeyExpiry(this, () => this.#inUse());
  #movedChanges = 0;
  #used: readonly Database[] = [];

  /**
   * @param hashSeed 32 random bits that clients do not know, so that they cannot choose colliding
   *   keys. Nodes may use different seeds.
   */
  constructor(hashSeed: number = partSeed) {
    this.hashSeed = hashSeed | 0;
    this.#expected = new KeyWarmer(this.hashSeed);
    this.#tracker = new ChangeTracker(this.hashSeed);
    this.allDatabases = Array.from({ length: databaseCount + 1 }, (_, i) => {
      const table = new Table(this.#tracker, this.#tracker.takeTableId());
      return new Database(i, this.clock, this.lookups, this.#expected, table);
    });
    this.databases = this.allDatabases.slice(0, databaseCount);
    this.slottedDatabases = this.databases;
    this.moving = new MovingSlots(this.databases);
    this.feeds = new Feeds(this.allDatabases.at(-1) as Database, this.databases, this.clock);
  }

  /** The hidden database with the records of ONCE for a database. No flush or swap affects it. */
  tokensOf(db: number): Database {
    return this.databaseAt(tokensAt + db);
  }

  /** Works like {@link tokensOf}, but creates no database, so it is safe outside apply. */
  existingTokensOf(db: number): Database | undefined {
    return this.allDatabases[tokensAt + db];
  }

  /** The records of ONCE. Those on disk take no memory. */
  get tokens(): { readonly count: number; readonly memoryBytes: number } {
    const all = this.allDatabases.slice(tokensAt);
    return {
      count: sumOf(all, ({ size }) => size),
      memoryBytes: sumOf(all, (one) => one.memoryBytes),
    };
  }

  /** One of {@link allDatabases}. Those of tokens begin here, so they cost nothing before. */
  databaseAt(index: number): Database {
    if (index >= allDatabasesMax) throw new RangeError('no such database');
    while (this.allDatabases.length <= index) this.#addDatabase(this.#newTable());
    return this.allDatabases[index] as Database;
  }

  #addDatabase(table: Table): void {
    const expected = (this.#expectedTokens ??= new KeyWarmer(this.hashSeed));
    const added = new Database(this.allDatabases.length, this.clock, this.lookups, expected, table);
    this.allDatabases = [...this.allDatabases, added];
    this.slottedDatabases = [...this.slottedDatabases, added];
    this.moving.add(added);
  }

  /** The rules that commands follow. It is replicated state, which the state machine sets. */
  get revision(): Revision {
    return this.#revision;
  }

  set revision(rules: Revision) {
    for (const { open } of this.#tables) open.close();
    this.#revision = rules;
    this.#tracker.isCompact = rules >= revision.third;
    this.#tracker.revision = rules;
    this.feeds.trimsAsItGrows = rules >= revision.eighth;
  }

  get diskSettings(): DiskSettings {
    return this.#diskSettings;
  }

  /** From the third revision on, a budget moves the data to disk for good, in steps. */
  set diskSettings(settings: DiskSettings) {
    this.#diskSettings = settings;
    this.disk?.configure(settings);
  }

  /**
   * Completes the changes of commands: it packs small collections, and brings records up to date.
   * Call it after each log entry. Nobody may hold a collection for writing across this call.
   */
  settle(): void {
    this.#pack();
    if (this.disk === null && this.#diskSettings.memoryBytes !== null) this.#moveToDisk();
    if (this.disk === null) return;
    for (const database of this.allDatabases) database.releaseChanged();
    this.disk.writeChanges();
    if (this.disk.isMoving) this.#moveKeys(0);
    this.disk.trim();
  }

  /**
   * Works like {@link settle} if much has come from disk or has been added since. A changed key
   * is neither packed nor leaves memory before that, so call it between any two steps of an entry
   * that change keys. It changes nothing that commands see.
   */
  makeRoom(): void {
    if (this.disk !== null) {
      if (this.disk.isWriteDue) this.settle();
    } else if (this.#tracker.grownBytes > openBytesMax) this.#pack();
  }

  /** The databases that may have keys or take memory. Most never do, and each entry would ask. */
  #inUse(): readonly Database[] {
    if (this.disk !== null) return this.allDatabases;
    if (!this.#tracker.hasNewTables) return this.#used;
    this.#tracker.hasNewTables = false;
    this.#used = this.allDatabases.filter(
      ({ contents }) => contents.hasSlots || contents.access !== null,
    );
    return this.#used;
  }

  #pack(): void {
    for (const { contents } of this.#inUse()) {
      if (!contents.hasSlots) continue;
      contents.open.close();
      contents.compaction.keepUp();
    }
    this.#tracker.grownBytes = 0;
  }

  #moveToDisk(): void {
    if (!this.#tracker.isCompact || this.#cuts.isOpen) return;
    this.disk = beginMoveToDisk(this.#tracker, this.#tables, this.#diskSettings);
    this.disk.configure(this.#diskSettings);
    this.#movedChanges = this.changes;
    this.#moveKeys(1);
    this.#beginAccess();
  }

  /** Each change adds to the work, so that the move ends however fast new keys come. */
  #moveKeys(steps: number): void {
    const { changes } = this;
    const perStep = this.#diskSettings.movedPerStep ?? movedPerStep;
    const owed = Math.min(2 * (changes - this.#movedChanges), perStep);
    this.#movedChanges = changes;
    this.disk?.moveKeys(steps * perStep + Math.max(0, owed));
  }

  get #tables(): Table[] {
    return this.allDatabases.map((database) => database.contents);
  }

  /**
   * Does a few milliseconds of the work that returns unused memory to the system. It changes
   * nothing that commands see. Call it several times a second, between commands. Returns whether
   * another call may find work although the data have not changed.
   */
  tidy(): boolean {
    this.disk?.busy.tick();
    this.settle();
    if (this.disk?.isMoving) this.#moveKeys(1);
    return this.#tidying.step(this.#tracker, this.changes + this.#expiry.deletedCount);
  }

  /**
   * Loads the data of all expected keys (`Database.expect`) into the CPU cache at the same time.
   * This affects only the speed of their commands.
   */
  warm(): void {
    this.#expected.warm();
    this.#expectedTokens?.warm();
  }

  /** Number of modifications. Only differences are meaningful. */
  get changes(): number {
    let changes = 0;
    for (const database of this.databases) changes += database.changes;
    return changes;
  }

  /** Estimated memory of all databases, in bytes. Keys that are only on disk take none. */
  get memoryBytes(): number {
    let bytes = this.disk?.recordBytes ?? 0;
    for (const database of this.#inUse()) bytes += database.memoryBytes;
    return bytes;
  }

  /** The memory of all keys and values, as if those on disk were loaded. */
  get contentBytes(): number {
    let bytes = 0;
    for (const { contents } of this.#inUse()) {
      bytes += storedOf(contents)?.contentBytes ?? contents.memory.contentBytes;
    }
    return bytes;
  }

  /** The memory of evicted keys that a checkpoint in progress may still hold. */
  get pinnedBytes(): number {
    return this.#cuts.isOpen && this.disk === null ? this.#cuts.evictedBytes : 0;
  }

  /** Runs an eviction, and notes what stays in memory of it. */
  countEvicted(evict: () => void): void {
    const keptBytes = () => this.#tracker.copies.usedBytes - this.heapBytes;
    const before = keptBytes();
    evict();
    this.#tidying.hasEvicted = true;
    this.#cuts.evictedBytes += Math.max(0, keptBytes() - before);
  }

  /** The share of `memoryBytes` on the JavaScript heap. */
  get heapBytes(): number {
    let bytes = this.disk?.heapBytes ?? 0;
    for (const { contents } of this.#inUse()) {
      if (contents.hasSlots) bytes += contents.memory.heapBytes;
    }
    return bytes;
  }

  /**
   * Number of modifications since the last committed cut (INFO's `rdb_changes_since_last_save`).
   */
  get changesSinceCut(): number {
    return this.changes - this.#cuts.committedChanges;
  }

  /** The share of `memoryBytes` that belongs to tables rather than keys and values. */
  get overheadBytes(): number {
    let bytes = 0;
    for (const { tableBytes, deadlineBytes } of this.databases) bytes += tableBytes + deadlineBytes;
    return bytes;
  }

  /**
   * Tracks when or how often each key is accessed on this node from now on; null stops it. OBJECT
   * and eviction use it. It costs a hash per access and up to 16 bytes per key.
   *
   * @param random uniform in [0, 1)
   */
  trackAccess(kind: AccessKind | null, settings: FrequencySettings, random: () => number): void {
    this.#newAccess =
      kind === null
        ? null
        : (keys) => new AccessTable(kind, settings, random, this.clock.nowMs, keys);
    this.#beginAccess();
  }

  #beginAccess(): void {
    this.#tracker.hasNewTables = true;
    for (const { contents } of this.databases) {
      contents.access = this.#newAccess?.(contents.memory.keys) ?? null;
    }
  }

  /** Exchanges two databases (SWAPDB). Throws a RangeError for an unknown index. */
  swap(a: number, b: number): void {
    const first = this.databases[a];
    const second = this.databases[b];
    if (first === undefined || second === undefined) throw new RangeError('no such database');
    if (first === second) return;
    for (const observer of this.#observers) observer.databasesSwapped?.(a, b);
    first.swapContents(second);
  }

  /**
   * Reports changes of keys in all databases to this observer from now on. Without observers, this
   * costs nothing.
   */
  addKeyObserver(observer: KeyObserver): void {
    if (!this.#observers.includes(observer)) this.#observeKeys([...this.#observers, observer]);
  }

  removeKeyObserver(observer: KeyObserver): void {
    this.#observeKeys(this.#observers.filter((one) => one !== observer));
  }

  /** A list never changes, because an observer may remove itself while the others are told. */
  #observeKeys(observers: readonly KeyObserver[]): void {
    this.#observers = observers;
    for (const database of this.databases)
      database.observers = observers.length > 0 ? observers : null;
  }

  /**
   * Reports key events to this listener from now on; null stops it. Without a listener, this costs
   * nothing.
   */
  listenToKeyEvents(listener: KeyEventListener | null): void {
    for (const database of this.databases) database.listenToEvents(listener);
  }

  flushAll(): void {
    for (const observer of this.#observers) observer.keysCleared?.(null);
    for (const database of this.databases) database.empty();
  }

  /**
   * Deletes up to `limit` keys and fields whose deadline is not after `clock.appliedMs`. Returns
   * the number of keys. The order is (deadline, database, keys before fields, key, field), so nodes
   * with equal data delete the same keys regardless of history.
   *
   * @param mayOpen is asked before a field expires. With false, its whole hash goes, unread.
   * @param includesResting without it, expiry stops at the first key of a resting slot
   */
  expireDue(limit: number, mayOpen?: (key: string) => boolean, includesResting = false): number {
    return this.#expiry.deleteDue(limit, mayOpen, includesResting);
  }

  /** Whether {@link expireDue} can delete nothing until the resting slots change. */
  get isExpiryStopped(): boolean {
    return this.#expiry.isStopped;
  }

  /**
   * Sets the clock, possibly back. Keys that are due by the current clock must be deleted before,
   * otherwise they would reappear. Access times are reset, because they could be in the future.
   */
  setClock(nowMs: number): void {
    if (this.feeds.clock.hasRun) this.feeds.clock.catchUp();
    this.clock.appliedMs = this.clock.nowMs = nowMs;
    for (const { contents } of this.databases) {
      const { accessedMs } = contents;
      for (let slot = 0; slot < accessedMs.length; slot++) {
        if ((accessedMs[slot] as number) > nowMs) accessedMs[slot] = nowMs;
      }
    }
    this.#beginAccess();
  }

  /** The earliest deadline of all keys and fields in Unix milliseconds, or null. */
  nextDeadline(): number | null {
    return this.#expiry.nextDeadline();
  }

  /**
   * Freezes what changed since the last committed cut, to be written page by page while writes
   * continue. Only one cut may exist at a time: throws an Error while another is neither committed
   * nor abandoned.
   */
  beginCut(): KeyspaceCut {
    return this.#cuts.beginOfParts(this.#tracker);
  }

  /** Works like {@link beginCut} if the data are on disk. Returns null if they are not. */
  beginRunsCut(): RunsCut | null {
    return this.#cuts.beginOfRuns();
  }

  /**
   * Replaces everything with the content of a checkpoint. None of it counts as changed. A current
   * cut becomes void, because its pages belong to the old content.
   */
  replaceWith(loaded: LoadedKeyspace): void {
    this.#cuts.forget();
    loaded.tracker.isCompact = this.#tracker.isCompact;
    loaded.tracker.revision = this.#revision;
    for (const { contents } of this.allDatabases)
      loaded.tracker.dropped.add(contents.entries.usedBytes);
    this.#tracker = loaded.tracker;
    this.disk?.close();
    if (this.disk !== null && loaded.disk !== null) loaded.disk.statistics = this.disk.statistics;
    this.disk = loaded.disk;
    this.disk?.configure(this.#diskSettings);
    this.clock.appliedMs = this.clock.nowMs = loaded.appliedMs;
    for (const database of this.allDatabases) {
      database.replaceContents(loaded.tables[database.index] ?? this.#newTable());
    }
    for (const table of loaded.tables.slice(this.allDatabases.length)) this.#addDatabase(table);
    this.#cuts.committedChanges = this.changes;
    for (const observer of this.#observers) observer.keysReplaced?.();
    this.#beginAccess();
  }

  #newTable(): Table {
    const table = new Table(this.#tracker, this.#tracker.takeTableId());
    this.disk?.add(table);
    return table;
  }

  /**
   * Makes the next cut draw a page again even if nothing changed. Does nothing if the page is no
   * longer part of the checkpoint.
   */
  markDirty(pageKey: string): void {
    if (this.disk !== null) this.disk.records.rewrite(pageKey);
    else markPageDirty(this.#tracker, this.#tables, pageKey);
  }
}
