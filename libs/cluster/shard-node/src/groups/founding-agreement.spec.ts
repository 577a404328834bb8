import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { FoundingAgreement } from './founding-agreement.ts';

type Arguments = ConstructorParameters<typeof FoundingAgreement>;

it('dials an absent founder ten times a second, however often Raft asks', async () => {
  let nowMs = 0;
  let calls = 0;
  let isUp = false;
  const map = { clusterId: '', shards: [{}, {}] };
  const start = { shard: 0, configuration: { cluster: { nodeId: 1, pinnedDatabases: [] } } };
  const call = async () => {
    calls++;
    if (!isUp) throw new Error('connection refused');
    return { map };
  };
  const agreement = new FoundingAgreement(
    start as unknown as Arguments[0],
    { map, call, merge: () => undefined } as unknown as Arguments[1],
    { now: () => nowMs },
  );
  async function tickUntil(endMs: number): Promise<void> {
    for (; nowMs < endMs; nowMs += 5) {
      agreement.includes(2);
      await nextTurn();
    }
  }

  await tickUntil(1_000);
  expect([calls, agreement.includes(2)]).toEqual([10, false]);
  await nextTurn();
  isUp = true;
  await tickUntil(2_000);
  expect([calls, agreement.includes(2)]).toEqual([12, true]);
});
