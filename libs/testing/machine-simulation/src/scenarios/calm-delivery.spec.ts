import { describe, expect, it } from '@jest/globals';
import { checkCalmDelivery } from '../workloads/listening/calm-delivery.ts';
import { runScenario } from './run-scenario.ts';

describe('a cluster without faults', () => {
  it.each([1, 2])(
    'with %i shards counts each subscriber once, and loses no message',
    async (shards) => {
      await expect(runScenario({ shards }, checkCalmDelivery)).resolves.toBeUndefined();
    },
  );
});
