import { fits, float, integer, message, oneOf, repeated, text } from '@kiwi/rpc';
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

const count = message<MixedCount>({
  command: text,
  scope: oneOf('slots', 'shards', 'databases'),
  database: integer,
  otherDatabase: integer,
  refused: float,
  divided: float,
  lastMs: float,
});
export const mixedCounts = { sinceMs: float, counts: repeated(count) };

export const areMixedCounts = (value: unknown) => fits(message<MixedCounts>(mixedCounts), value);
