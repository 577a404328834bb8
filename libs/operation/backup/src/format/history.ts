/**
 * Two copies of one cluster have the same id, and write different logs. Each term in a cluster's
 * lineage has an id of its own, so a command with that id names the whole log up to it.
 */
import type { Entry, LogIndex, Term } from '@kiwi/raft-core';
import * as v from 'valibot';

/** The commands of one term. A lineage lists the last ones in ascending order. */
export interface CommandTerm {
  readonly term: Term;
  readonly id: number;
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
}

/** A command in one history. */
export interface HistoryPoint {
  readonly index: LogIndex;
  readonly term: Term;
  readonly id: number;
}

/** What a restore of a log up to a command must find in its data. */
export interface RecordedDigest {
  readonly index: LogIndex;
  /** Only the application understands it. */
  readonly sample: string;
}

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));
export const historyPoint = v.object({ index: count, term: count, id: count });
export const commandTerm = v.object({
  term: count,
  id: count,
  firstIndex: count,
  lastIndex: count,
});
export const recordedDigest = v.object({ index: count, sample: v.string() });

/** Null for a command from before the lineage. */
export function pointOf(
  lineage: readonly CommandTerm[],
  { index, term }: Pick<Entry, 'index' | 'term'>,
): HistoryPoint | null {
  const own = lineage.findLast((one) => one.term === term && one.firstIndex <= index);
  return own === undefined ? null : { index, term, id: own.id };
}

export function lastPointOf(lineage: readonly CommandTerm[]): HistoryPoint | null {
  const last = lineage.at(-1);
  return last === undefined ? null : { index: last.lastIndex, term: last.term, id: last.id };
}

/** Whether a lineage covers the index of a command, and does not have that command. */
export function contradicts(lineage: readonly CommandTerm[], point: HistoryPoint): boolean {
  const isCovered =
    point.index >= (lineage[0]?.firstIndex ?? Infinity) &&
    point.index <= (lineage.at(-1)?.lastIndex ?? 0);
  return isCovered && !continues(lineage, point, point.index);
}

export function isSamePoint(one: HistoryPoint, other: HistoryPoint): boolean {
  return one.index === other.index && one.term === other.term && one.id === other.id;
}

/** Whether a lineage continues a log that ends at `endIndex`, with no command after `last`. */
export function continues(
  lineage: readonly CommandTerm[],
  last: HistoryPoint,
  endIndex: LogIndex,
): boolean {
  const at = lineage.findIndex(({ term, id }) => term === last.term && id === last.id);
  const own = lineage[at];
  if (own === undefined || last.index > own.lastIndex) return false;
  return endIndex < (lineage[at + 1]?.firstIndex ?? Infinity);
}
