import { unshared } from '@kiwi/datatypes';
import type { Clock } from '@kiwi/kernel';
import type { Keyspace, Prefetch, ReadonlyValue, Steps } from '@kiwi/keyspace';
import { fieldNamed, documentOf, SearchIndex } from '@kiwi/search';
import type { IndexDefinition } from '@kiwi/search';
import type { StoredIndex } from '@kiwi/state-machine';
import { serverLimits } from '../limits.ts';
import { Deadlines } from './deadlines.ts';
import { definitionOf, prefetchValues, sightOf } from './definitions.ts';
import { NotedKeys } from './noted-keys.ts';
import type { Mark } from './noted-keys.ts';

/** This many noted keys come from disk together. */
const prefetchedKeys = 32;
const shownKeyBytesMax = 1024;

/**
 * One build of an index on this node, and what it still lacks of the keys. When nothing is left to
 * do, it equals the data at the log's clock. A new build replaces it after any fault.
 */
export class LiveIndex {
  /** Its centres change, and its serial does not. */
  stored: StoredIndex;
  readonly definition: IndexDefinition;
  readonly index: SearchIndex;
  readonly deadlines = new Deadlines();
  /** The share of the keys that the backfill has noted. */
  progress = 0;
  /** Whether the backfill has ended. */
  isBuilt = false;
  /** Its views are void once it has ended. */
  isEnded = false;
  /** The centres that it has begun to take. A query must not run across a change of this. */
  centres = 0;
  /** The last value that could not be indexed here, for FT.INFO. */
  lastFailure: { readonly key: string; readonly reason: string; readonly field: number } | null =
    null;
  /** The work of this build so far, for FT.INFO. */
  readonly work = {
    indexingMs: 0,
    compactions: 0,
    compactionMs: 0,
    lastCompactionMs: 0,
    freedBytes: 0,
  };
  /** The reads from disk that the next keys wait for. */
  reading: Prefetch = null;
  /** How many noted keys it has read. */
  readKeys = 0;
  readonly #keyspace: Keyspace;
  #noted = new NotedKeys();
  /** The next noted keys. Their values have come from disk. */
  #prefetched: string[] = [];
  #hasOverflowed = false;
  /** The log's clock when a deadline last hid something that was not deleted yet. */
  #hiddenAtMs = -Infinity;
  #change: Steps | null = null;
  #compaction: Steps | null = null;

  constructor(stored: StoredIndex, keyspace: Keyspace, hashSeed: number) {
    this.stored = stored;
    this.definition = definitionOf(stored);
    this.#keyspace = keyspace;
    this.index = new SearchIndex(this.definition, hashSeed);
  }

  get notedKeys(): number {
    return this.#noted.size;
  }

  get heapBytes(): number {
    return this.#noted.bytes + this.deadlines.bytes;
  }

  get bytes(): number {
    return this.index.bytes + this.heapBytes;
  }

  /** Whether only a new build can catch up: it has missed keys, or the log's clock went back. */
  get isLost(): boolean {
    return this.#hasOverflowed || this.#keyspace.clock.appliedMs < this.#hiddenAtMs;
  }

  /** Whether `step` has anything to do. */
  get isBehind(): boolean {
    return (
      !this.#noted.isEmpty ||
      this.#change !== null ||
      this.centres < this.stored.centres.length ||
      this.deadlines.firstMs <= this.#keyspace.clock.appliedMs
    );
  }

  /** It runs inside `apply`, possibly before the key changes. */
  note(key: string): void {
    if (this.#noted.size >= serverLimits.notedKeys) this.#hasOverflowed = true;
    else this.#noted.add(key);
  }

  /** Makes the index pass through a moment, which must be the present. */
  mark(mark: Mark): void {
    this.#noted.mark(mark);
  }

  /** Does one step of catching up. Call it only while `isBehind`. @param mayWait for the disk */
  step(mayWait: boolean): void {
    this.#change ??= this.#nextChange(mayWait);
    if (this.#change?.next().done === true) this.#change = null;
  }

  /** Does one step of a compaction, if one is due. Returns whether it was. */
  compact(clock: Clock): boolean {
    if (this.#compaction === null && !this.index.needsCompaction) return false;
    const { index, work } = this;
    const startMs = clock.now();
    const bytes = index.bytes;
    if (this.#compaction === null) {
      this.#compaction = index.compact();
      work.compactions++;
      work.lastCompactionMs = 0;
    }
    if (this.#compaction.next().done === true) this.#compaction = null;
    const ms = clock.now() - startMs;
    work.compactionMs += ms;
    work.lastCompactionMs += ms;
    work.freedBytes += Math.max(0, bytes - index.bytes);
    return true;
  }

  end(): void {
    this.isEnded = true;
    this.#noted = new NotedKeys();
    this.index.release();
  }

  #nextChange(mayWait: boolean): Steps | null {
    const { moment } = this.#noted;
    const timeMs = moment?.timeMs ?? this.#keyspace.clock.appliedMs;
    const centre = this.stored.centres[this.centres];
    if (centre !== undefined) {
      this.centres++;
      const field = fieldNamed(this.definition, centre[0]);
      const mean = Buffer.from(centre[1], 'base64').toString('latin1');
      return field?.type === 'VECTOR' ? this.index.vectorsOf(field.position).setCentre(mean) : null;
    }
    if (this.deadlines.firstMs <= timeMs) this.#noted.addBeforeMarks(this.deadlines.takeFirst());
    if (this.#noted.passMark()) return null;
    const key = this.#takeNoted(mayWait);
    if (key === null) return null;
    const { value, untilMs, hidesAny } =
      moment?.sightOf(key) ?? sightOf(this.#keyspace, this.definition, key, timeMs);
    if (hidesAny) this.#hiddenAtMs = timeMs;
    this.deadlines.set(key, untilMs);
    return value === null ? this.index.update(key, null) : this.#update(key, value);
  }

  /** Begin it at once, because the value may change in a pause. */
  *#update(key: string, value: ReadonlyValue): Steps {
    const content = yield* documentOf(this.definition, key, value);
    if (content?.kind === 'unindexable')
      this.lastFailure = failureOf(key, content.reason, content.field);
    yield* this.index.update(key, content);
  }

  /** Returns null while the key's value is on its way from disk. */
  #takeNoted(mayWait: boolean): string | null {
    if (this.#prefetched.length === 0) this.#prefetch();
    if (this.reading !== null && mayWait) return null;
    const key = this.#prefetched.pop();
    if (key === undefined) return null;
    this.#noted.delete(key);
    this.readKeys++;
    return key;
  }

  #prefetch(): void {
    const { disk } = this.#keyspace;
    const count = disk === null ? 1 : Math.min(prefetchedKeys, disk.records.prefetchesMax);
    this.#noted.listNext(Math.max(1, count), this.#prefetched);
    const reads = prefetchValues(this.#keyspace, this.#prefetched);
    this.reading = reads?.then(() => (this.reading = null)) ?? null;
  }
}

/** A copy of the beginning, because a key may be long, or a slice of a client's input. */
function failureOf(key: string, reason: string, field: number): LiveIndex['lastFailure'] {
  return { key: unshared(key.slice(0, shownKeyBytesMax)), reason, field };
}
