import { feedValueOf, fieldDeadlinesOf } from '@kiwi/commands';
import type { CommandCapacity } from '@kiwi/commands';
import { recordBytes, revision } from '@kiwi/keyspace';
import type {
  Database,
  Feed,
  FeedEvent,
  FeedId,
  KeyChange,
  KeyFacts,
  KeyObserver,
  Keyspace,
} from '@kiwi/keyspace';
import type { Ownership, Shard } from '@kiwi/sharding';

type OwnShard = Pick<Shard, 'index'> & Pick<Ownership, 'slots'>;

interface ChangedKey {
  readonly db: number;
  readonly key: string;
  /** Whether the key has its record already. */
  readonly hasExpired?: true;
}

interface Change extends ChangedKey {
  readonly event: FeedEvent;
  /** What has been looked up already. */
  readonly facts?: KeyFacts | undefined;
}

// Logs replay with these figures, so a change needs a new revision.

/** What a changed key takes beyond its name until its step has ended. */
const changeBytes = 150;
/** Repeated keys are removed when so much has gathered. */
const bytesBeforeSorting = 256 * 1024;
/** The keys of a step may take this share of the free memory, and always so many bytes. */
const gatheredShare = 1 / 4;
const gatheredBytesMin = 2 * 1024 * 1024;
/** What a script of the fourth revision pays for a record, and for the value that it may have. */
const workPerRecord = 100;
const valueBytesPerWork = 16;

/**
 * Writes the records of all feeds. It gathers the keys that a step changes, and reads their values
 * when the step has ended. The `Executor` decides where that is.
 */
export class FeedRecorder implements KeyObserver {
  readonly #keyspace: Keyspace;
  readonly #capacity: CommandCapacity;
  readonly #shard: OwnShard;
  #changed: ChangedKey[] = [];
  #bytesUntilSorting = bytesBeforeSorting;
  /** The feeds for which the step has changed more keys than fit into memory. */
  #overrun: Feed[] = [];
  /** The collections that the running command may change in place. */
  #opened: ChangedKey[] = [];
  /** The databases whose keys the step has replaced. */
  #reset: number[] = [];
  #unpaidWork = 0;

  constructor(keyspace: Keyspace, capacity: CommandCapacity, shard: OwnShard) {
    this.#shard = shard;
    this.#capacity = capacity;
    this.#keyspace = keyspace;
  }

  keyChanged(db: number, key: string, change: KeyChange): void {
    if (change === 'signalled' || !this.#isCovered(db, key)) return;
    if (change === 'opened') this.#opened.push({ db, key });
    else this.#add({ db, key });
  }

  keyExpired(db: number, key: string, field?: string): void {
    if (field !== undefined) this.keyChanged(db, key, 'written');
  }

  /** An expiry is a step of its own, and comes before the step that finds the key overdue. */
  keyWillExpire(db: number, key: string): void {
    if (!this.#isCovered(db, key)) return;
    if (this.#changed.length > 0) this.#add({ db, key, hasExpired: true });
    this.#asStored(() => this.#writeStep([{ db, key, event: 'expired' }]));
  }

  databasesSwapped(a: number, b: number): void {
    for (const db of [a, b]) this.keysCleared(db);
  }

  keysCleared(db: number | null): void {
    if (db === null) return this.#keyspace.databases.forEach((_, one) => this.keysCleared(one));
    this.commandEnded(true);
    this.#changed = this.#changed.filter((one) => one.db !== db);
    // A shard without slots has no keys to lose, and readers may not ask it yet, or any more.
    if (this.#shard.index > 0 && this.#shard.slots.length === 0) return;
    if (!this.#reset.includes(db)) this.#reset.push(db);
  }

  /** A command that fails or waits has not changed the collections that it has opened. */
  commandEnded(hasRun: boolean): void {
    if (this.#opened.length === 0) return;
    if (hasRun) for (const opened of this.#opened) this.#add(opened);
    this.#opened = [];
  }

  /** The work for the records since the last call, in the units of scripts. */
  takeWork(): number {
    const work = this.#unpaidWork;
    this.#unpaidWork = 0;
    return work;
  }

  /** @param absent the event of a key that is gone */
  endStep(absent: FeedEvent = 'del'): void {
    if (this.#overrun.length > 0) return this.#endOverrunStep(absent);
    if (this.#changed.length + this.#reset.length === 0) return;
    this.#asStored(() => this.#writeStep(this.#takeChanges(absent), true));
  }

  /** Ends the expiry of fields, in which each hash is a step. */
  endExpiry(): void {
    if (this.#overrun.length > 0) return this.#endOverrunStep('del');
    this.#asStored(() => {
      for (const change of this.#takeChanges('del')) this.#writeStep([change], true);
    });
  }

  /** Forgets a step that will not end. */
  clear(): void {
    this.#changed = [];
    this.#opened = [];
    this.#reset = [];
    this.#overrun = [];
  }

  #isCovered(db: number, key: string): boolean {
    let isCovered = false;
    for (const feed of this.#keyspace.feeds.list) {
      if (!feed.covers(db, key)) continue;
      // Any price would let a feed end a script that runs to its end without one.
      if (this.#keyspace.revision >= revision.fifth) return true;
      this.#unpaidWork +=
        workPerRecord + Math.floor(feed.definition.valueBytesMax / valueBytesPerWork);
      isCovered = true;
    }
    return isCovered;
  }

  #add(changed: ChangedKey): void {
    if (this.#changed.push(changed) === 1) this.#bytesUntilSorting = bytesBeforeSorting;
    if ((this.#bytesUntilSorting -= changeBytes + changed.key.length) > 0) return;
    this.#changed = distinct(this.#changed);
    this.#keepWithin(Math.max(gatheredBytesMin, this.#capacity.freeBytes * gatheredShare));
    this.#bytesUntilSorting = bytesBeforeSorting + bytesOf(this.#changed);
  }

  /** Gives up the feeds with the most keys, because a feed must not end a script or its node. */
  #keepWithin(bytesMax: number): void {
    for (;;) {
      const kept = this.#keyspace.feeds.list.filter((feed) => !this.#overrun.includes(feed));
      if (this.#overrun.length > 0) this.#changed = coveredBy(kept, this.#changed);
      if (bytesOf(this.#changed) <= bytesMax || kept.length === 0) return;
      const sizes = kept.map((feed) => bytesOf(coveredBy([feed], this.#changed)));
      this.#overrun.push(kept[sizes.indexOf(Math.max(...sizes))] as Feed);
    }
  }

  /** Trims the feeds that lack records of the step, so that their readers notice it. */
  #endOverrunStep(absent: FeedEvent): void {
    const { feeds } = this.#keyspace;
    const overrun = this.#overrun.splice(0);
    this.endStep(absent);
    for (const feed of feeds.list) {
      const isAffected = feed.definition.events.some(
        (event) => event === 'set' || event === absent,
      );
      if (!isAffected || !overrun.includes(feed)) continue;
      feeds.endStep(feed, feeds.clock.nextId(feed.part ?? 0), feeds.bytesMaxOf(feed) + 1);
      feeds.clock.endStep();
      feeds.changed(feed);
    }
  }

  #takeChanges(absent: FeedEvent): Change[] {
    // Most steps change one key, and need no new list and no second lookup.
    const isSingle = this.#changed.length === 1 && this.#reset.length === 0;
    if (isSingle && this.#changed[0]?.hasExpired !== true) {
      const { db, key } = this.#changed.pop() as ChangedKey;
      const facts = this.#database(db).factsOf(key);
      return [{ db, key, event: facts === undefined ? absent : 'set', facts }];
    }
    const changeOf = ({ db, key }: ChangedKey): Change => {
      return { db, key, event: this.#database(db).has(key) ? 'set' : absent };
    };
    const resets = this.#reset.map((db): Change => ({ db, key: '', event: 'reset' }));
    const keys = distinct(this.#changed).filter(({ hasExpired }) => hasExpired !== true);
    this.#changed = [];
    this.#reset = [];
    return resets.concat(keys.map(changeOf));
  }

  /** Records show overdue keys and fields, because each gets a record when it is deleted. */
  #asStored(action: () => void): void {
    const { clock } = this.#keyspace;
    const { keepsExpired } = clock;
    clock.keepsExpired = true;
    action();
    clock.keepsExpired = keepsExpired;
  }

  /** @param mayMakeRoom whether no command holds a collection for writing */
  #writeStep(changes: readonly Change[], mayMakeRoom = false): void {
    const { feeds } = this.#keyspace;
    for (const feed of feeds.list) {
      let rest = 0;
      for (const change of changes) if (isFor(feed, change)) rest++;
      if (rest === 0) continue;
      let bytes = 0;
      for (const change of changes) {
        if (!isFor(feed, change)) continue;
        const id: FeedId = feeds.clock.nextId(feed.part ?? 0);
        rest--;
        // A step that exceeds the feed is trimmed as a whole, so its other records are never seen.
        if (bytes <= feeds.bytesMaxOf(feed)) {
          const fields = this.#fieldsOf(feed, change, rest);
          feed.append(id, fields);
          bytes += recordBytes(fields);
        }
        if (rest === 0) feeds.endStep(feed, id, bytes);
        else if (mayMakeRoom) this.#keyspace.makeRoom();
      }
      feeds.clock.endStep();
      this.#keyspace.waitingConsumers?.entryAdded(feed.definition.db, feed.key);
      feeds.changed(feed);
    }
  }

  #fieldsOf({ definition }: Feed, change: Change, rest: number): string[] {
    const { db, key, event } = change;
    const left = String(rest);
    if (event === 'reset') return ['op', event, 'rest', left];
    const database = this.#database(db);
    const facts =
      event === 'set' || event === 'expired' ? (change.facts ?? database.factsOf(key)) : undefined;
    if (facts === undefined) return ['op', event, 'key', key, 'rest', left];
    const { type, deadlineMs } = facts;
    const value = feedValueOf(database, key, facts, definition.valueBytesMax);
    const hasFields =
      type === 'hash' && value !== null && this.#keyspace.revision >= revision.fifth;
    const deadlines = hasFields ? fieldDeadlinesOf(database, key, facts) : null;
    // Most records take this path, on which the array never grows.
    if (deadlineMs === Infinity && value !== null && deadlines === null)
      return ['op', event, 'key', key, 'type', type, 'value', value, 'rest', left];
    const fields = ['op', event, 'key', key, 'type', type];
    if (deadlineMs !== Infinity) fields.push('deadline', String(deadlineMs));
    if (value !== null) fields.push('value', value);
    if (deadlines !== null) fields.push('deadlines', deadlines);
    fields.push('rest', left);
    return fields;
  }

  #database(db: number): Database {
    return this.#keyspace.databases[db] as Database;
  }
}

function bytesOf(keys: readonly ChangedKey[]): number {
  return keys.reduce((sum, { key }) => sum + changeBytes + key.length, 0);
}

function coveredBy(feeds: readonly Feed[], keys: readonly ChangedKey[]): ChangedKey[] {
  return keys.filter(({ db, key }) => feeds.some((feed) => feed.covers(db, key)));
}

function isFor(feed: Feed, { db, key, event }: Change): boolean {
  const { definition } = feed;
  const isCovered = event === 'reset' ? definition.db === db : feed.covers(db, key);
  return isCovered && definition.events.includes(event);
}

function compare(a: ChangedKey, b: ChangedKey): number {
  return a.db - b.db || (a.key === b.key ? 0 : a.key < b.key ? -1 : 1);
}

/** Sorts the keys, and keeps the last mention of each. */
function distinct(keys: ChangedKey[]): ChangedKey[] {
  if (keys.length < 2) return keys;
  return keys
    .sort(compare)
    .filter((one, i) => i === keys.length - 1 || compare(one, keys[i + 1] as ChangedKey) !== 0);
}
