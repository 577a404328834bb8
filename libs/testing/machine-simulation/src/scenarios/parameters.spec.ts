import { describe, expect, it } from '@jest/globals';
import { violationOf } from './run-scenario.ts';
import { sharedParameter } from './cases/parameters.ts';

describe('a cluster-wide parameter', () => {
  it.each([1, 2])('reaches restarted and new machines with %i shards', async (shards) => {
    expect(await violationOf({ ...sharedParameter, shards })).toBeNull();
  });
});
