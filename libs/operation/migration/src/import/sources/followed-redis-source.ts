import { setTimeout as pause } from 'node:timers/promises';
import { NameSet } from '@kiwi/datatypes';
import { operationError } from '@kiwi/kernel';
import { isStream } from '@kiwi/rdb';
import { RedisClient } from '@kiwi/redis-client';
import type { ServerAddress } from '@kiwi/redis-client';
import { ChangedKeys } from './changed-keys.ts';
import { databaseSizes, keysPerBatch, readFunctions, readKeys } from './dumped-keys.ts';
import type { ImportRecord, ImportSource } from './import-source.ts';
import { scannedSource } from './running-redis-source.ts';
import { readIndexes } from './source-indexes.ts';

type Batches = AsyncGenerator<readonly ImportRecord[], void, undefined>;

/** A key that changes all the time is copied once per round. */
const roundPauseMs = 100;
/** How long the source may go on changing after the order to finish. */
const finishMsMax = 5_000;

/** Copies a running server, and then each key again that changes there. */
export class FollowedRedisSource implements ImportSource {
  readonly #redis: RedisClient;
  readonly #changes: ChangedKeys;
  readonly #firstCopy: ImportSource;
  /** Every database that has had a key. */
  readonly #databases = new Set<number>();
  readonly #streams = new NameSet();
  /** Kiwi gets everything that the source had at this time. */
  #completeAsOfMs = performance.now();
  #phase: 'copying' | 'following' | 'finishing' = 'copying';
  readonly batches = this.#all();

  private constructor(redis: RedisClient, changes: ChangedKeys, firstCopy: ImportSource) {
    this.#redis = redis;
    this.#changes = changes;
    this.#firstCopy = firstCopy;
  }

  static async open(address: ServerAddress): Promise<FollowedRedisSource> {
    const redis = await RedisClient.connect(address);
    let changes: ChangedKeys | undefined;
    try {
      // The watch begins before the copy, so that no change falls between the two.
      changes = await ChangedKeys.watch(address);
      return new FollowedRedisSource(redis, changes, await scannedSource(redis));
    } catch (error) {
      changes?.close();
      redis.close();
      throw error;
    }
  }

  progress(): string {
    if (this.#phase === 'copying') return this.#firstCopy.progress();
    return `${this.#phase}, ${((performance.now() - this.#completeAsOfMs) / 1000).toFixed(1)} s behind`;
  }

  finish(): boolean {
    if (this.#phase === 'copying') return false;
    this.#phase = 'finishing';
    return true;
  }

  close(): void {
    this.#changes.close();
    this.#redis.close();
  }

  async *#all(): Batches {
    const swaps = await this.#swaps();
    // Kiwi builds the indexes while the keys arrive, so they are ready at the end.
    yield (await readIndexes(this.#redis)).filter(({ kind }) => kind !== 'omission');
    for await (const records of this.#firstCopy.batches) yield this.#noted([...records]);
    this.#phase = 'following';
    while (this.#phase === 'following') {
      yield* this.#copyChanges();
      await pause(roundPauseMs);
    }
    yield* this.#copyChanges();
    // Redis reports no changes of consumer groups, functions and indexes.
    yield* this.#copy([...this.#streams]);
    yield await readFunctions(this.#redis);
    yield await readIndexes(this.#redis);
    const endMs = performance.now() + finishMsMax;
    while ((yield* this.#copyChanges()) > 0) {
      if (performance.now() > endMs) throw operationError('Clients still write to the source.');
    }
    if ((await this.#swaps()) !== swaps) {
      throw operationError('The source has run SWAPDB, so keys may be in the wrong database.');
    }
  }

  /** How often SWAPDB has run. It changes keys without a report. */
  async #swaps(): Promise<string | undefined> {
    return /^cmdstat_swapdb:calls=(\d+)/m.exec(await this.#redis.info('commandstats'))?.[1];
  }

  /** Returns the number of changed keys. */
  async *#copyChanges(): AsyncGenerator<readonly ImportRecord[], number, undefined> {
    const startMs = performance.now();
    const keys = await this.#changes.take();
    yield* this.#copy(keys);
    this.#completeAsOfMs = startMs;
    return keys.length;
  }

  /** Redis does not say in which database a key has changed. */
  async *#copy(keys: readonly string[]): Batches {
    for (const database of (await databaseSizes(this.#redis)).keys()) this.#databases.add(database);
    for (const database of keys.length === 0 ? [] : this.#databases) {
      await this.#redis.call('SELECT', String(database));
      for (let at = 0; at < keys.length; at += keysPerBatch) {
        yield this.#noted(await readKeys(this.#redis, database, keys.slice(at, at + keysPerBatch)));
      }
    }
  }

  #noted(records: readonly ImportRecord[]): readonly ImportRecord[] {
    for (const record of records) {
      if (record.kind !== 'key') continue;
      this.#databases.add(record.database);
      if (isStream(record)) this.#streams.add(record.key);
    }
    return records;
  }
}
