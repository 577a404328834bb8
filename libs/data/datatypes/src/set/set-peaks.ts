import { parseInt64 } from '../number/int64.ts';
import { integersMax } from './integer-text.ts';

/** Digits and sign of the longest 64-bit integer. */
const int64Characters = 20;

/**
 * Decides which of its three encodings Redis would use for a set: integers only, small, or any.
 * Sets never return to an earlier one. As with {@link SizePeaks}, the peaks are stored with part 0,
 * which must be marked as changed before they change.
 */
export class SetPeaks {
  /**
   * The largest number of members while all members ever added were 64-bit integers in canonical
   * form.
   */
  integerEntries = 0;
  /** The largest number of members since the first other member; 0 if there was none. */
  entries = 0;
  /** The length of the longest member so far, in bytes. */
  elementBytes = 0;

  /** Whether all members ever added are integers. */
  get isIntegers(): boolean {
    return this.entries === 0;
  }

  /** Whether a set of this size with this member would set a new peak. */
  isBelow(entries: number, member: string): boolean {
    if (member.length > this.elementBytes) return true;
    if (!this.isIntegers) return entries > this.entries;
    return entries > this.integerEntries || !isInteger(member);
  }

  /** Records the size of a set with its newest member. */
  raiseTo(entries: number, member: string): void {
    if (member.length > this.elementBytes) this.elementBytes = member.length;
    if (this.isIntegers && isInteger(member)) {
      if (entries > this.integerEntries) this.integerEntries = entries;
    } else if (entries > this.entries) this.entries = entries;
  }

  /** Restores stored peaks, or those of another set. */
  restore(integerEntries: number, entries: number, elementBytes: number): void {
    this.integerEntries = integerEntries;
    this.entries = entries;
    this.elementBytes = elementBytes;
  }
}

/** The figures of {@link SetPeaks}. */
export type SetFigures = Readonly<Pick<SetPeaks, 'integerEntries' | 'entries' | 'elementBytes'>>;

/** Whether a set with these peaks is stored as integers. */
export function areIntegers({ integerEntries, entries }: SetFigures): boolean {
  return entries === 0 && integerEntries <= integersMax;
}

/**
 * Peaks in compact form: a small integer, or an object if one of them is too large for that. The
 * integer has 10 bits for each number of members and 11 for the length.
 */
export type StoredPeaks = number | SetFigures;

const countBits = 10;
const countMask = 2 ** countBits - 1;
const bytesMask = 2 ** 11 - 1;

export function storedPeaksOf(peaks: SetFigures): StoredPeaks {
  const { integerEntries, entries, elementBytes } = peaks;
  if (integerEntries > countMask || entries > countMask || elementBytes > bytesMask) {
    return { integerEntries, entries, elementBytes };
  }
  return (((elementBytes << countBits) | entries) << countBits) | integerEntries;
}

/** Expands the compact form into a new object. */
export function peaksOf(stored: StoredPeaks): SetPeaks {
  const peaks = new SetPeaks();
  if (typeof stored === 'number') {
    peaks.integerEntries = stored & countMask;
    peaks.entries = (stored >> countBits) & countMask;
    peaks.elementBytes = stored >> (2 * countBits);
  } else peaks.restore(stored.integerEntries, stored.entries, stored.elementBytes);
  return peaks;
}

function isInteger(member: string): boolean {
  return member.length <= int64Characters && parseInt64(member) !== null;
}
