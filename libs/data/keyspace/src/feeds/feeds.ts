import { streamIdMin, StreamValue } from '@kiwi/datatypes';
import type { StreamId } from '@kiwi/datatypes';
import { hook } from '@kiwi/kernel';
import type { Database } from '../database.ts';
import { storedOf } from '../disk/stored-table.ts';
import type { KeyspaceClock } from '../keyspace-clock.ts';
import { FeedClock } from './feed-clock.ts';
import type { FeedId, StoredFeedClock } from './feed-clock.ts';
import { feedAddress } from './feed-key.ts';
import { Feed } from './feed.ts';
import type { FeedDefinition, StoredFeed } from './feed.ts';

/** The feeds without their streams, which are keys. */
export interface StoredFeeds {
  readonly clock: StoredFeedClock;
  readonly feeds: readonly StoredFeed[];
  readonly mark?: number;
  readonly roomBytes?: number;
}

/** How the shards divide the feeds. */
interface FeedLayout {
  /** The part that this shard has of a feed in a database. Null if it has the whole feed. */
  partOf(db: number): number | null;
  /** The number of parts of a feed that is not whole. That of shard 0 counts. */
  partCount(): number;
}

const wholeFeeds: FeedLayout = { partOf: () => null, partCount: () => 1 };

/** An entry trims about this much for the room of the feeds, which takes some 4 ms. */
const trimmedPerEntry = 16 * 1024 * 1024;

/** The change feeds, part of the replicated state. The state machine writes their records. */
export class Feeds {
  /** Holds the streams. Clients cannot select it. */
  readonly database: Database;
  readonly clock: FeedClock;
  /** In the order of their creation. */
  list: readonly Feed[] = [];
  /** The limit for all records together. The leader sets it by the memory that keys leave free. */
  roomBytes = Infinity;
  /** It follows the slots of the shard. A restore replaces it with that of its target. */
  layout = wholeFeeds;
  /** Called when the list has changed. */
  readonly onChanged = hook();
  /** Called when a definition has changed, except by a checkpoint or by `join`. */
  readonly onDefined = hook<string, 'created' | 'altered' | 'dropped'>();
  /** It is false in a shard that hears from shard 0 when a feed ends. */
  endsByTtl = true;
  /** Whether each new segment replaces one that is too old. It depends on the revision. */
  trimsAsItGrows = true;
  readonly #log: KeyspaceClock;
  readonly #databases: readonly Database[];
  /** Those on this node who wait for news of a feed, by its name. */
  readonly #listeners = new Map<string, Set<() => void>>();

  /** @param databases those of the clients */
  constructor(database: Database, databases: readonly Database[], clock: KeyspaceClock) {
    this.database = database;
    this.#databases = databases;
    this.#log = clock;
    this.clock = new FeedClock(clock);
  }

  /** The size of all records. */
  get bytes(): number {
    return this.list.reduce((sum, feed) => sum + feed.bytes, 0);
  }

  /** The memory of the feeds with their groups, as if those on disk were loaded. */
  get contentBytes(): number {
    const { contents } = this.database;
    return storedOf(contents)?.contentBytes ?? contents.memory.contentBytes;
  }

  /** The size that a feed may reach now. */
  bytesMaxOf({ definition }: Feed): number {
    return Math.min(definition.bytesMax, this.roomBytes);
  }

  /** Completes the records that a step has added to a feed, and trims others to make room. */
  endStep(feed: Feed, lastId: FeedId, bytes: number): void {
    const { roomBytes } = this;
    const keptMax = roomBytes === Infinity ? null : Math.max(roomBytes, this.bytes);
    const hasNewSegment = feed.endStep(lastId, bytes, this.bytesMaxOf(feed));
    // An entry can add many segments, and trims only one by itself.
    if (hasNewSegment && this.trimsAsItGrows && feed.nextTrimMs <= this.#log.appliedMs) {
      feed.trimOldest();
    }
    if (keptMax !== null) this.trimTo(keptMax);
  }

  find(name: string): Feed | undefined {
    return this.list.find(({ definition }) => definition.name === name);
  }

  /** The prefix of the feed that a key names, or null if there is no such feed. */
  prefixOf(key: string): string | null {
    return this.find(feedAddress(key).name)?.definition.prefix ?? null;
  }

  /**
   * The name must be new.
   * @param groups the names of groups, which begin below the floor
   */
  create(definition: FeedDefinition, groups: readonly string[] = []): void {
    this.clock.catchUp();
    this.#add(definition, this.clock.position, groups, streamIdMin);
    this.onDefined.emit(definition.name, 'created');
  }

  /** Changes the limits of a feed, and renews its TTL. */
  alter(feed: Feed, definition: FeedDefinition): void {
    feed.definition = definition;
    feed.renewedMs = this.#log.appliedMs;
    this.onDefined.emit(definition.name, 'altered');
  }

  /**
   * Begins this shard's part of a feed that others have. Its floor is theirs, so that no reader is
   * below it, and the groups begin there. The clock must have reached it.
   */
  join(definition: FeedDefinition, floor: StreamId, groups: readonly string[]): void {
    this.#add(definition, floor, groups, floor);
  }

  /** Turns whole feeds into parts and back, as `layout` asks, with their records and groups. */
  renameParts(): void {
    for (const former of this.list) {
      const part = this.layout.partOf(former.definition.db);
      if (part === former.part) continue;
      const feed = new Feed(this.database, { ...former.stored(), part });
      this.database.put(feed.key, this.database.take(former.key) as StreamValue);
      this.#replaceList(this.list.map((one) => (one === former ? feed : one)));
      this.changed(former);
      this.changed(feed);
    }
  }

  drop(feed: Feed): void {
    this.database.delete(feed.key);
    // A new feed of this name must begin above every position that a reader of this one has.
    this.clock.skipStep();
    this.#replaceList(this.list.filter((one) => one !== feed));
    this.changed(feed);
    this.onDefined.emit(feed.definition.name, 'dropped');
  }

  /** Frees the memory of all feeds on a node that gives up its state. */
  clear(): void {
    this.database.empty();
    this.#replaceList([]);
  }

  /** Wakes those who wait for a feed, or watch or track its key. */
  changed({ definition: { db, name }, key }: Feed): void {
    this.#databases[db]?.signal(key);
    if (this.#listeners.size > 0) this.#tell(name);
  }

  /**
   * Calls the listener once, at the next change of a feed. It must not access the keyspace.
   * @returns a function that cancels it
   */
  listen(name: string, listener: () => void): () => void {
    const listeners = this.#listeners.get(name) ?? new Set();
    this.#listeners.set(name, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      const isUnused = listeners.size === 0 && this.#listeners.get(name) === listeners;
      if (isUnused) this.#listeners.delete(name);
    };
  }

  /** The time at which a feed ends or has records that must go, in Unix ms. */
  get nextTrimMs(): number {
    if (this.bytes > this.roomBytes) return 0;
    return this.list.reduce(
      (ms, feed) => Math.min(ms, feed.nextTrimMs, this.endsByTtl ? feed.endMs : Infinity),
      Infinity,
    );
  }

  /** Drops the feeds that have ended, and trims a bounded number of old records. */
  trim(nowMs: number): void {
    for (const feed of this.list) {
      if (this.endsByTtl && feed.endMs <= nowMs) this.drop(feed);
      else if (feed.nextTrimMs <= nowMs) {
        feed.trimOldest();
        this.changed(feed);
      }
    }
    if (this.roomBytes < Infinity)
      this.trimTo(Math.max(this.roomBytes, this.bytes - trimmedPerEntry));
  }

  /** Null if there has never been a feed or a restore. */
  stored(): StoredFeeds | null {
    if (!this.clock.hasRun && this.list.length === 0) return null;
    const { clock, roomBytes } = this;
    return {
      clock: clock.stored(),
      feeds: this.list.map((feed) => feed.stored()),
      ...(clock.mark > 0 && { mark: clock.mark }),
      ...(roomBytes < Infinity && { roomBytes }),
    };
  }

  /** The streams must be in the database already. */
  replaceWith(stored: StoredFeeds | null): void {
    this.clock.replaceWith(stored?.clock ?? [0, 0]);
    this.clock.mark = stored?.mark ?? 0;
    this.roomBytes = stored?.roomBytes ?? Infinity;
    this.#replaceList(stored?.feeds.map((feed) => new Feed(this.database, feed)) ?? []);
    for (const name of [...this.#listeners.keys()]) this.#tell(name);
  }

  /** The largest feed gives way first, so a busy one does not take the records of a quiet one. */
  trimTo(bytes: number): void {
    while (this.bytes > bytes) {
      const largest = this.list.reduce((a, b) => (b.bytes > a.bytes ? b : a));
      largest.trimOldest();
      this.changed(largest);
    }
  }

  #add(
    definition: FeedDefinition,
    floor: StreamId,
    groups: readonly string[],
    read: StreamId,
  ): void {
    const part = this.layout.partOf(definition.db);
    const renewedMs = this.#log.appliedMs;
    const feed = new Feed(this.database, { definition, part, segments: [], renewedMs });
    const stream = new StreamValue();
    for (const name of groups) stream.createGroup(name, read, null);
    this.database.put(feed.key, stream);
    feed.raiseFloor(floor);
    this.#replaceList([...this.list, feed]);
    this.#tell(definition.name);
  }

  #replaceList(list: readonly Feed[]): void {
    if (list.length === 0) this.roomBytes = Infinity;
    this.list = list;
    this.onChanged.emit();
  }

  #tell(name: string): void {
    const listeners = this.#listeners.get(name) ?? [];
    this.#listeners.delete(name);
    for (const listener of listeners) listener();
  }
}
