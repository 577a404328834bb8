import { expect, it } from '@jest/globals';
import type { Outcome } from '../../../harness/outcome.ts';
import { errorsBeside, faultsOfPushes } from './push-ledger.ts';

const outcomes: Outcome[] = ['acknowledged', 'acknowledged', 'unknown', 'refused'];
const pushes = outcomes.map((outcome, number) => ({
  number,
  outcome,
  began: number * 10,
  ended: number * 10 + 5,
  error: outcome === 'acknowledged' ? null : outcome,
}));
const duringSecond = { began: 12, dead: 13, ended: 22 };
const none = { lost: 0, repeated: 0, invented: 0, disordered: 0 };

it.each([
  ['nothing in what was acknowledged', [0, 1], {}],
  ['nothing in a late push of unknown outcome, or in the unreported last one', [0, 1, 4, 2], {}],
  ['a lost push', [1], { lost: 1 }],
  ['a repeated push', [0, 0, 1], { repeated: 1 }],
  ['nothing in one retry after a kill', [0, 1, 1], {}],
  ['a second retry after one kill', [0, 1, 1, 1], { repeated: 1 }],
  ['a refused push, and one that was never sent', [0, 1, 3, 5], { invented: 2 }],
  ['a wrong order', [1, 0], { disordered: 1 }],
])('finds %s', (_, list, faults) => {
  expect(faultsOfPushes(pushes, [list], [duringSecond])).toEqual({ ...none, ...faults });
});

it('excuses only the errors during an outage', () => {
  expect(errorsBeside([duringSecond], pushes)).toEqual(['refused']);
});
