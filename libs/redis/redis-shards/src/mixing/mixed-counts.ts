import { databaseCount } from '@kiwi/keyspace';
import type { Mixing } from './mixing.ts';

/** Only some calls of a busy command are looked at, so the true numbers may be higher. */
export interface MixedCount extends Mixing {
  readonly refused: number;
  readonly divided: number;
  /** The time of the last such call, in Unix ms. */
  readonly lastMs: number;
}

/** What a node has counted. It is stored and sent as JSON. */
export interface MixedCounts {
  /** When the counting began, in Unix ms. */
  readonly sinceMs: number;
  readonly counts: readonly MixedCount[];
}

function nameOf({ database, command }: Mixing): string {
  return `${database} ${command}`;
}

/** Adds a count to the one of its kind. */
export function addCount(counts: Map<string, MixedCount>, count: MixedCount): void {
  const { refused = 0, divided = 0, lastMs = 0 } = counts.get(nameOf(count)) ?? {};
  counts.set(nameOf(count), {
    ...count,
    refused: refused + count.refused,
    divided: divided + count.divided,
    lastMs: Math.max(lastMs, count.lastMs),
  });
}

/** Checks what a file holds, or a peer has sent. */
export function areMixedCounts(value: unknown): value is MixedCounts {
  const { sinceMs, counts } = (value ?? {}) as Partial<MixedCounts>;
  return Number.isFinite(sinceMs) && Array.isArray(counts) && counts.every(isCount);
}

function isCount(value: unknown): boolean {
  const count = (value ?? {}) as Partial<MixedCount>;
  const isDatabase = (db = -1) => Number.isInteger(db) && db >= 0 && db < databaseCount;
  return (
    typeof count.command === 'string' &&
    ['slots', 'shards', 'databases'].includes(count.scope ?? '') &&
    [count.database, count.otherDatabase].every(isDatabase) &&
    [count.refused, count.divided, count.lastMs].every(Number.isFinite)
  );
}
