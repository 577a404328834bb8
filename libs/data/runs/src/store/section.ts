import { PageMiss } from '../errors.ts';
import type { ReadMode } from '../reading/page-reader.ts';
import { noEnd } from '../reading/run-cursor.ts';
import { positionOf, RecordView } from '../records/record-view.ts';
import type { CommandCapacity, StoredRecord } from '../records/record-view.ts';
import type { SectionState } from './section-state.ts';
import type { StoreCore } from './store-core.ts';

/**
 * An ordered map from place and key to bytes. `get` and `scan` throw a `StorageError` if a read
 * fails, and a `PageMiss` instead of reading while the store must not block. Writes never read.
 */
export class Section {
  readonly #core: StoreCore;
  readonly #resolve: () => SectionState;
  #known: SectionState;
  /** An operation that has not got its data together in many reads. Its retry blocks. */
  #starved: { readonly place: number; readonly key: string } | null = null;

  /** @param resolve finds the section's state, which is a new one after `dropSection` */
  constructor(core: StoreCore, resolve: () => SectionState) {
    this.#core = core;
    this.#resolve = resolve;
    this.#known = resolve();
  }

  get(place: number, key: string): StoredRecord | null {
    const { probe, view, reader } = this.#core;
    const outcome = this.#state.find(probe.at(place, key), view, this.#modeAt(place, key));
    if (outcome === 'stalled') throw new PageMiss(this.#load(place, key));
    reader.cache.settle();
    return outcome === 'found' && !view.isTombstone ? view : null;
  }

  /**
   * Reserves room for a value, which the caller fills at once.
   *
   * @param formerBytes about the size of the record that this one replaces. Merges go by it.
   */
  put(place: number, key: string, length: number, formerBytes = 0): CommandCapacity {
    const state = this.#state;
    return state.put(state.active, place, key, length, formerBytes);
  }

  /** @param formerBytes see {@link put} */
  delete(place: number, key: string, formerBytes = 0): void {
    const state = this.#state;
    state.delete(state.active, place, key, formerBytes);
  }

  /**
   * Gives up all records with a place in `[from, to)`. The caller never uses them again, and
   * discards none twice. The next cut drops the pages within the range unread, and copies those
   * across its ends. Until then, reads may still find the records.
   */
  discard(from: number, to: number): void {
    this.#state.discards.push([from, to]);
    this.#core.droppedBytes += this.#state.bytesWithin([from, to]);
  }

  /**
   * Visits the records from a position on, in order, while `visit` returns true. `visit` must not
   * call the store. A `PageMiss` may follow some visits: go on behind the last visited record, at
   * its place and `key + '\0'`.
   *
   * @param endPlace the scan ends before this place, without reading a long record there
   */
  scan(
    place: number,
    key: string,
    visit: (record: StoredRecord) => boolean,
    endPlace = noEnd,
  ): void {
    if (Number.isNaN(place)) throw new RangeError('The place of a record must be a number.');
    const { reader } = this.#core;
    const from = positionOf(place, key);
    if (!this.#state.scan(from, this.#modeAt(place, key), visit, endPlace)) {
      const attempt = () => this.#state.scan(from, 'prefetching', () => false, endPlace);
      throw new PageMiss(this.#follow(place, key, attempt));
    }
    reader.cache.settle();
  }

  /** Loads what `get` needs. It returns null if that is nothing. The promise never rejects. */
  prefetch(place: number, key: string): Promise<void> | null {
    const { probe, view } = this.#core;
    const outcome = this.#state.find(probe.at(place, key), view, 'prefetching');
    return outcome === 'stalled' ? this.#load(place, key) : null;
  }

  get #state(): SectionState {
    if (this.#known.isDropped) this.#known = this.#resolve();
    return this.#known;
  }

  #modeAt(place: number, key: string): ReadMode {
    if (this.#core.isBlocking) return 'blocking';
    if (this.#starved?.place !== place || this.#starved.key !== key) return 'trying';
    this.#starved = null;
    return 'blocking';
  }

  #load(place: number, key: string): Promise<void> {
    const { probe } = this.#core;
    // The store's own view may be in use when the read completes.
    const find = () => this.#state.find(probe.at(place, key), new RecordView(), 'prefetching');
    return this.#follow(place, key, () => find() !== 'stalled');
  }

  async #follow(place: number, key: string, attempt: () => boolean): Promise<void> {
    if (!(await this.#core.reader.follow(attempt))) this.#starved = { place, key };
  }
}
