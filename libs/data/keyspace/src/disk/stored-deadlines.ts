import type { RecordStore, Section } from '@kiwi/runs';
import type { ExpiryIndex } from '../entries/expiry-index.ts';
import { deadlineKey, keyOfDeadline } from './format/sections.ts';
import { allOf, prefetchScan } from './prefetch-scan.ts';
import type { Prefetch } from './prefetch-scan.ts';

/** The most keys that one scan of the first deadlines loads. */
const batchKeys = 64;

/**
 * The first deadlines of a table on disk. Expiry works on the index in memory, so a key is loaded
 * just before its turn. Every key whose first deadline lies before the position of this cursor is
 * in memory.
 */
export class StoredDeadlines {
  /** No key outside memory has an earlier deadline. */
  nextMs = -Infinity;
  #nextName = '';
  readonly #section: Section;
  readonly #index: ExpiryIndex;
  readonly #load: (key: string) => void;

  /** @param load brings a key into memory if it exists, and drops no other */
  constructor(section: Section, index: ExpiryIndex, load: (key: string) => void) {
    this.#section = section;
    this.#index = index;
    this.#load = load;
  }

  /**
   * Loads keys until the index begins with the earliest deadline of all, if that is due by this
   * time.
   */
  loadDue(timeMs: number): void {
    while (this.nextMs <= timeMs && !this.#isIndexFirst) {
      const keys: string[] = [];
      let next: readonly [number, string] = [Infinity, ''];
      this.#section.scan(this.nextMs, this.#nextName, ({ place, key }) => {
        if (place <= timeMs && keys.length < batchKeys) return keys.push(keyOfDeadline(key)) > 0;
        next = [place, key];
        return false;
      });
      for (const key of keys) this.#load(key);
      [this.nextMs, this.#nextName] = next;
    }
  }

  /** Reads what {@link loadDue} needs while the next `count` keys expire by this time. */
  prefetch(
    records: RecordStore,
    timeMs: number,
    count: number,
    prefetchKey: (key: string) => Prefetch,
  ): Prefetch {
    const keys: string[] = [];
    const keysMax = Math.min(count + batchKeys, records.prefetchesMax);
    const scan = prefetchScan(
      records,
      this.#section,
      this.nextMs,
      this.#nextName,
      (earliestDeadline) => {
        return (
          earliestDeadline.place <= timeMs &&
          keys.push(keyOfDeadline(earliestDeadline.key)) < keysMax
        );
      },
    );
    const readKeys = () => allOf(keys.map(prefetchKey).filter((read) => read !== null));
    return scan === null ? readKeys() : scan.then(readKeys);
  }

  /** Must be called when a key with a first deadline leaves memory. */
  unloaded(key: string, firstDeadlineMs: number, deadlineMs: number): void {
    const name = deadlineKey(key, firstDeadlineMs, deadlineMs);
    if (this.#isBeforeNext(firstDeadlineMs, name)) {
      this.nextMs = firstDeadlineMs;
      this.#nextName = name;
    }
  }

  put(key: string, firstDeadlineMs: number, deadlineMs: number): void {
    this.#section.put(firstDeadlineMs, deadlineKey(key, firstDeadlineMs, deadlineMs), 0);
  }

  delete(key: string, firstDeadlineMs: number, deadlineMs: number): void {
    this.#section.delete(firstDeadlineMs, deadlineKey(key, firstDeadlineMs, deadlineMs));
  }

  /** Adds up to `count` keys with a deadline to `found`, beginning with the earliest on disk. */
  sample(count: number, found: string[]): void {
    const end = found.length + count;
    this.#section.scan(
      this.nextMs,
      this.#nextName,
      ({ key }) => found.push(keyOfDeadline(key)) < end,
    );
  }

  get #isIndexFirst(): boolean {
    const index = this.#index;
    const { soonestDeadline } = index;
    if (soonestDeadline !== this.nextMs) return soonestDeadline < this.nextMs;
    return this.#isBeforeNext(
      soonestDeadline,
      deadlineKey(index.keyAt(0), soonestDeadline, index.deadlineAt(0)),
    );
  }

  #isBeforeNext(firstDeadlineMs: number, name: string): boolean {
    return (
      firstDeadlineMs < this.nextMs || (firstDeadlineMs === this.nextMs && name < this.#nextName)
    );
  }
}
