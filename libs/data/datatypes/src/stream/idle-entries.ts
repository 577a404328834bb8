import type { PendingLeaf } from './pending-leaf.ts';
import { compareStreamIds } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';

/** Which pending entries a consumer may take over. */
export interface IdleSearch {
  readonly nowMs: number;
  readonly minIdleMs: number;
  /** Whether the stream still has the entry. */
  exists(id: StreamId): boolean;
}

/** A place in the order of deliveries. */
interface Rank {
  readonly timeMs: number;
  readonly turn: number;
  readonly id: StreamId;
}

/**
 * Milliseconds since an entry was delivered. A delivery time in the future means that the clock was
 * ahead and has been set back. Then the time until that moment counts as idle time. This way, no
 * client waits more than twice the requested idle time for an entry.
 */
export function idleTime(deliveredMs: number, nowMs: number): number {
  return Math.abs(nowMs - deliveredMs);
}

/**
 * Up to `count` entries that have been idle long enough: the released ones in the order of their
 * release, then the others in the order of their last delivery. The search takes a step for each
 * leaf, and looks only into leaves that can improve the result.
 */
export function idleEntries(
  leaves: Iterable<PendingLeaf>,
  search: IdleSearch,
  count: number,
): StreamId[] {
  const { nowMs, minIdleMs } = search;
  const isIdle = (timeMs: number) => idleTime(timeMs, nowMs) >= minIdleMs;
  const candidates = [...leaves].filter(
    ({ span }) => isIdle(span.earliestMs) || isIdle(span.latestMs),
  );
  const found: Rank[] = [];
  /** The last of the best `count` entries so far. */
  let bound: Rank | undefined;
  for (const { leaf, first } of inOrder(candidates)) {
    if (bound !== undefined && compareRanks(first, bound) > 0) break;
    let added = 0;
    for (const rank of ranksIn(leaf, isIdle)) {
      if (added === count || (bound !== undefined && compareRanks(rank, bound) > 0)) break;
      if (!search.exists(rank.id)) continue;
      found.push(rank);
      added++;
    }
    if (found.length < (bound === undefined ? count : 2 * count)) continue;
    found.sort(compareRanks).length = count;
    bound = found.at(-1);
  }
  return found
    .sort(compareRanks)
    .slice(0, count)
    .map(({ id }) => id);
}

/**
 * The first time from `nowMs` on when {@link idleEntries} finds an entry, unless the entries change
 * before. Infinity if it never does.
 */
export function nextIdleMs(leaves: Iterable<PendingLeaf>, search: IdleSearch): number {
  const { nowMs, minIdleMs } = search;
  const dueOf = (timeMs: number) =>
    idleTime(timeMs, nowMs) >= minIdleMs ? nowMs : timeMs + minIdleMs;
  let nextMs = Infinity;
  for (const leaf of leaves) {
    const { earliestMs, latestMs } = leaf.span;
    if (Math.min(dueOf(earliestMs), dueOf(latestMs)) >= nextMs) continue;
    for (let i = 0; i < leaf.size; i++) {
      const dueMs = dueOf(leaf.times[i] as number);
      if (dueMs < nextMs && search.exists(leaf.idAt(i))) nextMs = dueMs;
    }
    if (nextMs === nowMs) break;
  }
  return nextMs;
}

/** Sorts leaves by a rank that none of their entries is below. */
function inOrder(leaves: readonly PendingLeaf[]): { leaf: PendingLeaf; first: Rank }[] {
  return leaves
    .map((leaf) => {
      const { earliestMs, turn } = leaf.span;
      return { leaf, first: { timeMs: earliestMs, turn, id: leaf.idAt(0) } };
    })
    .sort((a, b) => compareRanks(a.first, b.first));
}

function ranksIn(leaf: PendingLeaf, isIdle: (timeMs: number) => boolean): Rank[] {
  const ranks: Rank[] = [];
  for (let i = 0; i < leaf.size; i++) {
    if (!isIdle(leaf.times[i] as number)) continue;
    ranks.push({ timeMs: leaf.orderTimeAt(i), turn: leaf.turns[i] as number, id: leaf.idAt(i) });
  }
  return ranks.sort(compareRanks);
}

function compareRanks(a: Rank, b: Rank): number {
  return a.timeMs - b.timeMs || a.turn - b.turn || compareStreamIds(a.id, b.id);
}
