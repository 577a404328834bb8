import { unshared } from '@kiwi/datatypes';
import type { SortKey } from '../documents/document.ts';
import { sortedBytesMax } from '../limits.ts';
import { Bitset } from '../tables/bitset.ts';
import { Blobs } from '../tables/blobs.ts';

/** The part of a sort key that is compared. */
export function shortened(key: SortKey | null): SortKey | null {
  return typeof key === 'string' && key.length > sortedBytesMax
    ? unshared(key.slice(0, sortedBytesMax))
    : key;
}

/** The texts by which the documents sort in a SORTABLE field. */
export class SortKeys {
  readonly withAny = new Bitset();
  private readonly texts = new Blobs();

  get bytes(): number {
    return this.texts.bytes + this.withAny.bytes;
  }

  get(document: number): string | null {
    return this.withAny.has(document) ? this.texts.textOf(document) : null;
  }

  /** Negative if the first document's text sorts first. */
  compare(a: number, b: number): number {
    return this.texts.compare(a, b);
  }

  set(document: number, key: string): void {
    this.texts.setText(document, key.slice(0, sortedBytesMax));
    this.withAny.add(document);
  }

  drop(document: number): void {
    this.texts.resize(document, 0);
    this.withAny.delete(document);
  }
}
