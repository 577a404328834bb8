import { describe, expect, it } from '@jest/globals';
import { violationOf } from './run-scenario.ts';
import { rebuiltNode, restartedNode, returningNode } from './cases/catching-up.ts';

describe.each([1, 2])('with %i shards, a new subscriber gets only new messages', (shards) => {
  it.each([
    ['restarted', restartedNode],
    ['rebuilt', rebuiltNode],
    ['returning', returningNode],
  ])('at a %s node', async (_, scenario) => {
    expect(await violationOf({ ...scenario, shards })).toBeNull();
  });
});
