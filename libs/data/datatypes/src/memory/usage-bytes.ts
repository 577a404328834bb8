import { stringBytes } from './heap-bytes.ts';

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
