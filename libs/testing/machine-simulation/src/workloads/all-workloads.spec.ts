import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { drawPlan } from '../plan/plan.ts';
import { allWorkloads } from './all-workloads.ts';

it('every workload suits some of the plans that reshard', () => {
  const plans = Array.from({ length: 300 }, (_, seed) => drawPlan(new SeededRandom(seed), true));
  const excluded = allWorkloads.filter((one) => plans.every((plan) => one.suits?.(plan) === false));
  expect(excluded.map(({ name }) => name)).toEqual([]);
});
