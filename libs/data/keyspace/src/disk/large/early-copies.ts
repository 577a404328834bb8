import type { Section } from '@kiwi/runs';
import type { HeapValue } from '../../arena/heap-values.ts';
import type { IndexedCollection } from '../../value.ts';
import { elementPlaces } from './element-records.ts';
import type { ElementRecords } from './element-records.ts';
import { copySteps } from './indexing.ts';
import type { IndexableCollection } from './indexing.ts';

/** Moving this much of a large value takes about as long as moving a small key. */
export const bytesPerMovedKey = 256;

interface EarlyCopy {
  readonly records: ElementRecords;
  /** Null until it is complete. */
  value: IndexedCollection | null;
}

/**
 * The indexed copies of large values whose slot moves to disk next. They are made in steps, while
 * commands still use the originals.
 */
export class EarlyCopies {
  readonly #copies = new Map<HeapValue | null, EarlyCopy>();
  readonly #section: Section;
  readonly #newRecords: () => ElementRecords;

  constructor(section: Section, newRecords: () => ElementRecords) {
    this.#section = section;
    this.#newRecords = newRecords;
  }

  /** Yields the work of each step, in small keys. */
  *make(original: IndexableCollection): Generator<number, void, undefined> {
    const copy: EarlyCopy = { records: this.#newRecords(), value: null };
    const steps = copySteps(original, copy.records);
    this.#copies.set(original, copy);
    for (let work = 0; copy.value === null && this.#copies.has(original);) {
      const { done, value } = steps.next();
      if (done === true) copy.value = value;
      const before = work;
      work = value.size + value.textLength / bytesPerMovedKey;
      yield work - before;
    }
  }

  /** Hands over the copy of a value, if there is one. No copy may be in progress. */
  take(original: HeapValue): IndexedCollection | null {
    const copy = this.#copies.get(original);
    this.#copies.delete(original);
    return copy?.value ?? null;
  }

  /** Must be called before a value changes or leaves its key. */
  abandon(original: HeapValue | null): void {
    const copy = this.#copies.get(original);
    if (copy === undefined) return;
    this.#copies.delete(original);
    copy.records.forgetAll();
    this.#section.discard(...elementPlaces(copy.records.id));
  }

  /** Must be called when the section is dropped. */
  forgetAll(): void {
    for (const { records } of this.#copies.values()) records.forgetAll();
  }
}
