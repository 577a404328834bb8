export interface SlotsSize {
  readonly keys: number;
  readonly bytes: number;
}

// Both fit the pauses on a slow machine, for tiny strings and for hashes of 300 bytes.
const copiedBytesPerMs = 16 * 1024;
/** Each key takes as long to copy as this many further bytes. */
export const keyWeightBytes = 192;

/** A slot is heavy if its move would stop its writes for longer than this. */
export const heavyPauseMs = 250;
export const heavyBytes = heavyPauseMs * copiedBytesPerMs;

/** The work of copying slots, in bytes. */
export function weightOf({ keys, bytes }: SlotsSize): number {
  return bytes + keys * keyWeightBytes;
}

export function pauseMsOf(size: SlotsSize): number {
  return Math.round(weightOf(size) / copiedBytesPerMs);
}

/** The first move, and any on a slow machine, may take this many keys. */
export const firstMoveKeys = 1_000;
/** With the other steps of a move, the pause then stays well below `heavyPauseMs`. */
const copyMsMax = 60;

/**
 * How many keys the next move may take, by the time that the copy of the last one has taken. The
 * steps of a move cost as much as a few thousand small keys, so large moves save CPU time.
 */
export function nextMoveKeys(keys: number, copyMs: number): number {
  return Math.max(firstMoveKeys, Math.floor(keys * Math.min(2, copyMsMax / copyMs)));
}
