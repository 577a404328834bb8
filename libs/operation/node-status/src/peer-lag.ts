/**
 * The entries that a peer lacks, or null if this node cannot know. A new leader's match index is 0
 * until the peer answers, whatever its log holds. A peer that answers and stays at 0 does lag.
 */
export function peerLag(
  lastIndex: number,
  matchIndex: number | null,
  isHealthy: boolean,
): number | null {
  return matchIndex === null || (matchIndex === 0 && !isHealthy) ? null : lastIndex - matchIndex;
}
