import { CommandError } from '@kiwi/commands';
import {
  mapEntryBytes,
  NameMap,
  NameSet,
  stringBytes,
  unshared,
  VisibleHash,
} from '@kiwi/datatypes';
import { isUnreadable } from '@kiwi/keyspace';
import type { Keyspace, Prefetch, ReadonlyValue, Steps, ValueOfType } from '@kiwi/keyspace';
import { coversKey } from '@kiwi/search';
import type { IndexDefinition, ShardValues } from '@kiwi/search';
import type { Task } from '../calls/task.ts';
import { prefetchValues, sightOf } from '../upkeep/definitions.ts';
import type { Sight } from '../upkeep/definitions.ts';
import type { Moment } from '../upkeep/noted-keys.ts';

/** The version that a query has pinned can no longer be read. The query then starts again. */
export const outdated = new CommandError('TRYAGAIN The documents were changed meanwhile');

/** The first values that a query loads from disk stay in memory. More would push all others out. */
const cachedValues = 256;
/** The copy of a hash with more fields, or with more bytes on disk, delays its write noticeably. */
const cheapCopy = { fields: 4096, bytes: 1024 * 1024 };
const sightBytes = 64;
const keysPerStep = 1024;

type Source = ValueOfType<'hash' | 'ReJSON-RL'>;

export interface SnapshotOwner {
  readonly keyspace: Keyspace;
  /** It may end any snapshot to make room. */
  resized(addedBytes: number): void;
  ended(snapshot: Snapshot): void;
}

/** The documents of an index at one moment. It copies each one before its first change. */
export class Snapshot implements Moment {
  bytes = 0;
  isEnded = false;
  readonly timeMs: number;
  readonly #owner: SnapshotOwner;
  readonly #definition: IndexDefinition;
  #isComplete: boolean;
  /** Most queries end before any write, and never need it. */
  #former: NameMap<Sight> | null = null;
  /** The keys that a cursor has yet to read. It is null while the query runs. */
  #wanted: NameSet | null = null;
  #loaded = 0;

  /**
   * @param isComplete whether an index can read it. Otherwise it ignores new keys, and loses a
   *   large hash that changes, because most queries never read that.
   */
  constructor(owner: SnapshotOwner, definition: IndexDefinition, isComplete: boolean) {
    this.#owner = owner;
    this.#definition = definition;
    this.timeMs = owner.keyspace.clock.appliedMs;
    this.#isComplete = isComplete;
  }

  get isForCursor(): boolean {
    return this.#wanted !== null;
  }

  /** Runs work on the documents, and waits for the disk. It throws `outdated` for a lost one. */
  *read<T>(work: (values: ShardValues) => Steps<T>, isValid = () => true): Task<T> {
    const { keyspace } = this.#owner;
    let reading: Prefetch = null;
    const prefetch = (keys: readonly string[]) =>
      pauseIf((reading = prefetchValues(keyspace, keys)) !== null);
    const valueOf = (key: string) => this.#valueOf(key);
    const steps = work({ valueOf, prefetch: keyspace.disk === null ? undefined : prefetch });
    try {
      for (;;) {
        if (!isValid()) throw outdated;
        const { done, value } = steps.next();
        if (done === true) return value;
        yield reading ?? undefined;
        reading = null;
      }
    } finally {
      steps.return(undefined as T);
    }
  }

  sightOf(key: string, isCached = false, isBorrowed = false): Sight {
    const former = this.#former?.get(key);
    return (
      former ??
      sightOf(this.#owner.keyspace, this.#definition, key, this.timeMs, isCached, isBorrowed)
    );
  }

  /** It runs inside `apply`, before the key changes. */
  preserve(key: string): void {
    if (!(this.#wanted?.has(key) ?? coversKey(this.#definition, key))) return;
    if (this.#former?.has(key) === true) return;
    try {
      const sight = this.sightOf(key, true);
      const value = sight.value as Source | null;
      if (this.#isComplete) this.#keep(key, sight, value);
      else if (value !== null) this.#keep(key, sight, this.#isCheapToCopy(value) ? value : null);
    } catch (error) {
      // The write may not need the value, so it must not fail for the sake of a query.
      if (!isUnreadable(error)) throw error;
      this.end();
    }
  }

  /** Keeps only these keys from now on. */
  *narrowTo(keys: readonly string[]): Steps {
    this.#isComplete = true;
    const wanted = new NameSet();
    let bytes = 0;
    let count = 0;
    for (const key of keys) {
      if (this.#former?.get(key)?.value === null) throw outdated;
      wanted.add(key);
      bytes += bytesOfKey(key);
      if (++count % keysPerStep === 0) yield;
    }
    if (this.isEnded) throw outdated;
    this.#wanted = wanted;
    for (const key of this.#former?.keys() ?? []) {
      if (!wanted.has(key)) this.#dropCopy(key);
      if (++count % keysPerStep === 0) yield;
    }
    this.#resize(bytes);
  }

  /** The cursor has read these keys. */
  forget(keys: readonly string[]): void {
    for (const key of keys) {
      if (this.#wanted?.delete(key) === true) this.#resize(-bytesOfKey(key));
      this.#dropCopy(key);
    }
  }

  end(): void {
    if (this.isEnded) return;
    this.#resize(-this.bytes);
    this.isEnded = true;
    this.#former?.clear();
    this.#wanted?.clear();
    this.#owner.ended(this);
  }

  #valueOf(key: string): ReadonlyValue {
    if (this.isEnded || this.#wanted?.has(key) === false) throw outdated;
    const { value } = this.sightOf(key, this.#loaded++ < cachedValues, true);
    if (value === null) throw outdated;
    return value;
  }

  /** A copy shares the nodes of a JSON document, and the strings of a hash in memory. */
  #isCheapToCopy(value: Source): boolean {
    if (value.type !== 'hash') return true;
    const isInMemory = this.#owner.keyspace.disk === null;
    return value.size <= cheapCopy.fields && (isInMemory || value.heapBytes <= cheapCopy.bytes);
  }

  #keep(key: string, sight: Sight, value: Source | null): void {
    // The room comes first, because a hash on disk may be larger than memory.
    const expectedBytes = bytesOfCopy(key, value);
    this.#resize(expectedBytes);
    if (this.isEnded) return;
    let copy: Source | null = value?.clone() ?? null;
    if (copy?.type === 'hash' && copy.firstDeadline <= this.timeMs)
      copy = new VisibleHash(copy, this.timeMs);
    (this.#former ??= new NameMap()).set(unshared(key), { ...sight, value: copy });
    this.#resize(bytesOfCopy(key, copy) - expectedBytes);
  }

  #dropCopy(key: string): void {
    const copy = this.#former?.get(key)?.value as Source | null;
    if (this.#former?.delete(key) === true) this.#resize(-bytesOfCopy(key, copy));
  }

  #resize(addedBytes: number): void {
    if (this.isEnded) return;
    this.bytes += addedBytes;
    this.#owner.resized(addedBytes);
  }
}

function* pauseIf(isDue: boolean): Steps {
  if (isDue) yield;
}

function bytesOfKey(key: string): number {
  return mapEntryBytes + stringBytes(key.length);
}

function bytesOfCopy(key: string, value: Source | null): number {
  return bytesOfKey(key) + sightBytes + Math.ceil(value?.heapBytes ?? 0);
}
