import { describe, expect, it } from '@jest/globals';
import { requestRebuild } from './request-rebuild.ts';

/** The follower at `two` lags behind the leader at `one`. */
function cluster(keepsLeading: boolean): Parameters<typeof requestRebuild>[0] {
  let index = 5;
  let isLeader = true;
  return {
    identify(address) {
      const isSelf = address === 'one';
      return Promise.resolve({
        nodeId: isSelf ? 1 : 2,
        members: [{ nodeId: 1, address: 'one', isLeader, isSelf }],
        committed: { term: 2, index: isSelf ? index : 4 },
      });
    },
    execute(address) {
      if (address === 'one') {
        index = 7;
        isLeader = keepsLeading;
      }
      return Promise.resolve(null);
    },
  };
}

describe('the request for a rebuild', () => {
  it('gives what the leader has committed afterwards', async () => {
    expect(await requestRebuild(cluster(true), 'two', 3)).toEqual({ term: 2, commitIndex: 7 });
  });

  it('does not trust a node that no longer leads', async () => {
    await expect(requestRebuild(cluster(false), 'two', 3)).rejects.toThrow('no longer leads');
  });
});
