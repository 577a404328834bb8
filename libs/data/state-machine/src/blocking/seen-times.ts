import { NameMap, StreamValue } from '@kiwi/datatypes';
import { feedAddress, isFeedKey, revision } from '@kiwi/keyspace';
import type { WaitingConsumers } from '@kiwi/keyspace';
import type { KeyWaiters } from './key-waiters.ts';
import type { LineHost } from './line.ts';
import type { Waiter } from './waiters.ts';

/** A new entry, which counts as an attempt of all consumers that waited before it. */
interface Attempt {
  readonly order: number;
  readonly timeMs: number;
}

/** Keeps the seen-times of waiting consumers with one note for each key; see `WaitingConsumers`. */
export class SeenTimes implements WaitingConsumers {
  readonly #host: LineHost;
  readonly #waitersOf: (db: number, key: string) => KeyWaiters | undefined;
  /** The keys that have got an entry since their waiters were last served. */
  readonly #grown = new WeakSet<KeyWaiters>();
  readonly #attempts = new WeakMap<KeyWaiters, Attempt>();

  constructor(host: LineHost, waitersOf: (db: number, key: string) => KeyWaiters | undefined) {
    this.#host = host;
    this.#waitersOf = waitersOf;
  }

  entryAdded(db: number, key: string): void {
    const ofKey = this.#waitersOf(db, key);
    if (ofKey !== undefined && this.#host.keyspace.revision >= revision.ninth)
      this.#grown.add(ofKey);
  }

  /** Call it before the waiters of a key are served. Returns whether it has got an entry. */
  noteAttempt(ofKey: KeyWaiters): boolean {
    if (!this.#grown.delete(ofKey)) return false;
    const host = this.#host;
    this.#attempts.set(ofKey, { order: host.nextOrder(), timeMs: host.keyspace.clock.appliedMs });
    return true;
  }

  seenTimes(db: number, key: string, group: string): ReadonlyMap<string, number> {
    const { feeds } = this.#host.keyspace;
    const feed = db === feeds.database.index ? feeds.find(feedAddress(key).name) : undefined;
    const ofKey = this.#waitersOf(feed?.definition.db ?? db, key);
    const times = new NameMap<number>();
    for (const waiter of [...(ofKey?.groups?.waitersOf(group) ?? []), ...(ofKey?.reserved ?? [])]) {
      const { want } = waiter;
      if (want.kind !== 'consumer' || want.group !== group) continue;
      times.set(want.consumer, Math.max(times.get(want.consumer) ?? 0, this.of(waiter) ?? 0));
    }
    return times;
  }

  /** The time of the last entry that any key of a waiting consumer has got during its wait. */
  of({ db, keys, order, want, seenMs }: Waiter): number | undefined {
    if (want.kind !== 'consumer') return undefined;
    let last: Attempt | undefined;
    for (const key of keys) {
      const ofKey = this.#waitersOf(db, key);
      const attempt = ofKey && this.#attempts.get(ofKey);
      if (attempt !== undefined && attempt.order > (last?.order ?? order)) last = attempt;
    }
    return last?.timeMs ?? seenMs;
  }

  /** Stores the time in the streams. Call it before a wait ends without another run. */
  keep(waiter: Waiter): void {
    const { db, keys, want } = waiter;
    const seenMs = this.of(waiter);
    if (seenMs === undefined || want.kind !== 'consumer') return;
    const { feeds, databases } = this.#host.keyspace;
    for (const key of keys) {
      const stream = (isFeedKey(key) ? feeds.database : databases[db])?.lookupForUpkeep(key);
      const group = stream instanceof StreamValue ? stream.group(want.group) : undefined;
      const consumer = group?.consumer(want.consumer);
      if (consumer !== undefined && consumer.seenMs < seenMs) group?.seen(consumer, seenMs, false);
    }
  }
}
