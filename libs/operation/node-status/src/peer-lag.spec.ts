import { expect, it } from '@jest/globals';
import { peerLag } from './peer-lag.ts';

it.each([
  ['a follower', 90, true, 10],
  ['a follower that has died under this leader', 90, false, 10],
  ['a new member that waits for its checkpoint', 0, true, 100],
  ['a dead former leader', 0, false, null],
  ['the peer of a follower', null, true, null],
])('the lag of %s', (_, matchIndex, isHealthy, lag) => {
  expect(peerLag(100, matchIndex, isHealthy)).toBe(lag);
});
