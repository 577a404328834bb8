import { expect, it } from '@jest/globals';
import { mixedCallReport } from './mixed-call-report.ts';

const nowMs = 1_000_000;
const copy = { command: 'copy', scope: 'slots', database: 0, otherDatabase: 0 } as const;

/** The answer of a machine that began to count, and has seen calls, so many ms ago. */
const answerOf = (machine: number, countedMs: number, ...agesMs: number[]) => ({
  process: { machine, shard: 0 },
  response: {
    sinceMs: nowMs - countedMs,
    counts: agesMs.map((ms) => ({ ...copy, refused: 5, divided: 0, lastMs: nowMs - ms })),
    configured: [],
  },
});

it.each([
  ['a new member', [answerOf(1, 240_000, 1_000), answerOf(4, 7_000)], 240_000, 7_000],
  ['a call from before the counting began anew', [answerOf(1, 7_000, 60_000)], 60_000, 7_000],
  ['no answer', [], 0, 0],
])('states the period of its counts with %s', (_, answers, countedForMs, allCountedForMs) => {
  const report = mixedCallReport({ answers, missing: [], gap: null }, [], nowMs);
  expect(report).toMatchObject({ countedForMs, allCountedForMs });
});
