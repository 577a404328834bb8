import { areIntegers, IndexedHash, IndexedSet, IndexedSortedSet } from '@kiwi/datatypes';
import { HashValue, SetValue, SortedSetValue } from '@kiwi/datatypes';
import type { ElementStore } from '@kiwi/datatypes';
import type { HeapValue } from '../../arena/heap-values.ts';
import { revision } from '../../revision.ts';
import type { Revision } from '../../revision.ts';
import type { IndexedCollection } from '../../value.ts';
import type { LargeReference } from '../format/key-record.ts';

/** A smaller value moves as a whole, which makes its commands faster while it is in memory. */
const wholeBytesMax = 256 * 1024;
const budgetShare = 1 / 256;

export type IndexableCollection = HashValue | SetValue | SortedSetValue;

/** Whether the value of this reference has a record for each element, instead of parts. */
export function isIndexed({ parts }: LargeReference): boolean {
  return parts === 0;
}

/** The size from which values are indexed. Members without the fourth revision cannot read them. */
export function indexedBytesMin(budgetBytes: number, rules: Revision): number {
  return rules < revision.fourth ? Infinity : Math.min(wholeBytesMax, budgetBytes * budgetShare);
}

export function shouldBeIndexed(value: HeapValue, bytesMin: number): value is IndexableCollection {
  const isIndexable =
    value instanceof HashValue ||
    value instanceof SortedSetValue ||
    (value instanceof SetValue && !areIntegers(value.peaks));
  return isIndexable && value.size > 0 && value.memoryBytes >= bytesMin;
}

/** Only well below the limit, so that a value near it does not keep changing its form. */
export function shouldBeWhole({ size, memoryBytes }: IndexedCollection, bytesMin: number): boolean {
  return size > 0 && memoryBytes < Math.min(bytesMin, wholeBytesMax) / 4;
}

export function indexedCopy(value: IndexableCollection, store: ElementStore): IndexedCollection {
  return finished(copySteps(value, store));
}

/** Each step yields the copy as far as it has come. The original must not change meanwhile. */
type CopySteps = Generator<IndexedCollection, IndexedCollection, undefined>;

function finished(steps: CopySteps): IndexedCollection {
  for (;;) {
    const { done, value } = steps.next();
    if (done === true) return value;
  }
}

export function copySteps(value: IndexableCollection, store: ElementStore): CopySteps {
  if (value.type === 'hash') return new IndexedHash(store).fill(value);
  if (value.type === 'set') return new IndexedSet(store).fill(value);
  return new IndexedSortedSet(store).fill(value);
}
