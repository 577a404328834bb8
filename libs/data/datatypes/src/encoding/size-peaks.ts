/**
 * The largest size that a collection has ever had.
 *
 * Redis abandons a small encoding for good once a limit is exceeded. OBJECT ENCODING therefore
 * follows from these peaks and the node's configured limits. The peaks do not depend on the limits,
 * so all nodes agree on them. They are stored with part 0 of the collection, which must be marked
 * as changed before they change.
 */
export class SizePeaks {
  /** The largest number of elements so far. */
  entries = 0;
  /** The length of the longest element (field, value, member) so far, in bytes. */
  elementBytes = 0;

  /** Whether a collection of this size with this element would set a new peak. */
  isBelow(entries: number, elementBytes: number): boolean {
    return entries > this.entries || elementBytes > this.elementBytes;
  }

  raiseTo(entries: number, elementBytes: number): void {
    if (entries > this.entries) this.entries = entries;
    if (elementBytes > this.elementBytes) this.elementBytes = elementBytes;
  }
}

/** The figures of {@link SizePeaks}. */
export type SizeFigures = Readonly<Pick<SizePeaks, 'entries' | 'elementBytes'>>;

/**
 * Peaks in compact form: a small integer, or an object if one of them is too large for that. The
 * integer has 15 bits for the number of elements and 16 for their length.
 */
export type StoredSizePeaks = number | SizeFigures;

const entriesBits = 15;
const entriesMask = 2 ** entriesBits - 1;
const bytesMask = 2 ** 16 - 1;

export function storedSizePeaks({ entries, elementBytes }: SizeFigures): StoredSizePeaks {
  if (entries > entriesMask || elementBytes > bytesMask) return { entries, elementBytes };
  return (elementBytes << entriesBits) | entries;
}

/** Expands the compact form into a new object. */
export function sizePeaksOf(stored: StoredSizePeaks): SizePeaks {
  const peaks = new SizePeaks();
  if (typeof stored !== 'number') peaks.raiseTo(stored.entries, stored.elementBytes);
  else peaks.raiseTo(stored & entriesMask, stored >> entriesBits);
  return peaks;
}
