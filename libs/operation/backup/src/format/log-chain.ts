import type { LogIndex } from '@kiwi/raft-core';
import type { StoredLogPiece } from './names.ts';

/**
 * The pieces that follow one another without a gap from an index on. Pieces may overlap, because a
 * new leader continues before the last piece of the old one is complete.
 *
 * @param pieces ordered by their first index
 */
export function chainFrom(
  pieces: readonly StoredLogPiece[],
  firstIndex: LogIndex,
): readonly StoredLogPiece[] {
  const chain: StoredLogPiece[] = [];
  let next = firstIndex;
  /** Of the pieces that hold the next entry, the one that reaches furthest. */
  let best: StoredLogPiece | null = null;
  for (const piece of pieces) {
    if (piece.firstIndex > next && best !== null) {
      chain.push(best);
      next = best.lastIndex + 1;
      best = null;
    }
    if (piece.firstIndex > next) break;
    if (piece.lastIndex >= next && piece.lastIndex > (best?.lastIndex ?? 0)) best = piece;
  }
  if (best !== null) chain.push(best);
  return chain;
}
