/**
 * Sizes of objects on V8's heap (Node.js on 64 bits, without pointer compression). Memory is
 * estimated from them, because V8 does not report the size of an object, and iterating over values
 * would take time in proportion to their size.
 *
 * A collection has two estimates. Results of commands depend on `memoryBytes`, so its formula must
 * never change. The limits of a node go by `heapBytes`, which apply must not see. A test compares
 * that one with the real heap.
 */
const wordBytes = 8;

/** An object with this number of fields. */
export function objectBytes(fields: number): number {
  return (3 + fields) * wordBytes;
}

/** A byte string. Strings of one character exist only once per process. */
export function stringBytes(length: number): number {
  return length < 2 ? 0 : 16 + ((length + 7) & ~7);
}

/** An array with room for this many references or small integers. */
export function arrayBytes(capacity: number): number {
  return (6 + capacity) * wordBytes;
}

/**
 * The average size of an array that grew to this length by `push`. Each time it grows by half and
 * 16 more.
 */
export function grownArrayBytes(length: number): number {
  return arrayBytes(length === 0 ? 0 : Math.max(17, Math.ceil(length * 1.25)));
}

/**
 * A Map with this many entries, without the objects they refer to: three words per entry of a power
 * of two, and half as many buckets.
 */
export function mapBytes(entries: number): number {
  return 9 * wordBytes + mapPlaceBytes * tablePlaces(entries);
}

/** A Set with this many entries, without the objects they refer to. */
export function setBytes(entries: number): number {
  return 9 * wordBytes + 2.5 * wordBytes * tablePlaces(entries);
}

/** The average share of one entry in a Map. */
export const mapEntryBytes = 38;

/** A number that does not fit into a reference. Numbers up to 2^31 do. */
export const heapNumberBytes = 2 * wordBytes;

/** A separate block outside the heap, with the object that represents it. */
export function bufferBytes(length: number): number {
  return length + 200;
}

/** One place in the table of a Map, whether it is in use or not. */
export const mapPlaceBytes = 3.5 * wordBytes;

/** The places of a Map or Set that has grown to this many entries. */
export function tablePlaces(entries: number): number {
  // A power would be a double, which turns each field that holds it into an object of its own.
  return entries <= 4 ? 4 : 1 << (32 - Math.clz32(entries - 1));
}

/** Typical figures of one type of collection, for {@link usageBytes}. */
export interface UsageModel {
  /** The memory of an empty collection. */
  readonly valueBytes: number;
  /** Up to these limits, such a collection is usually packed into one string. */
  readonly packedElementsMax: number;
  readonly packedBytesMax: number;
  /** The memory of an element besides its text: while it is packed, and otherwise. */
  readonly packedElementBytes: number;
  readonly elementBytes: number;
}

/** The tables and lists of a collection that is not packed. */
const structureBytes = 500;

/**
 * The memory that a collection with this content typically takes. The memory that it takes on one
 * node also depends on its history, and changes at a restart. Scripts can act on this figure, so
 * any change of it needs a new revision.
 */
export function usageBytes(model: UsageModel, elements: number, textBytes: number): number {
  const packedBytes = textBytes + elements * model.packedElementBytes;
  const isPacked = elements <= model.packedElementsMax && packedBytes <= model.packedBytesMax;
  if (isPacked) return model.valueBytes + stringBytes(packedBytes);
  return model.valueBytes + structureBytes + textBytes + elements * model.elementBytes;
}
