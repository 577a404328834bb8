import { expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { idleEntries, nextIdleMs } from './idle-entries.ts';
import { streamIdMin } from './stream-id.ts';
import { StreamValue } from './stream-value.ts';

it.each([1, 2, 3])('finds the entries that a sorted list has first (seed %i)', (seed) => {
  const random = new SeededRandom(seed);
  const group = new StreamValue().createGroup('g', streamIdMin, 0);
  const consumer = group.createConsumer('c', 0);
  group.countTurns();
  /** The delivery times by id, in the order of the deliveries; -1 for a released entry. */
  const model = new Map<number, number>();
  for (let step = 0; step < 4000; step++) {
    const id = { ms: random.below(1500), seq: 0 };
    const action = random.below(20);
    const timeMs = action === 1 ? -1 : Math.floor(step / 50) + random.below(3);
    model.delete(id.ms);
    if (action === 0) group.acknowledge(id);
    else if (action === 1) group.release(id, 1);
    else group.deliver(id, consumer, timeMs);
    if (action !== 0) model.set(id.ms, timeMs);
    if (step % 40 !== 0) continue;
    const nowMs = random.below(100);
    const minIdleMs = random.below(110);
    const search = { nowMs, minIdleMs, exists: ({ ms }: { ms: unknown }) => Number(ms) % 7 > 0 };
    const isIdle = (time: number) => Math.abs(nowMs - Math.max(0, time)) >= minIdleMs;
    const existing = [...model].filter(([ms]) => search.exists({ ms }));
    const expected = existing.filter(([, time]) => isIdle(time)).sort((a, b) => a[1] - b[1]);
    const count = random.pick([1, 5, 300, Infinity]);
    const found = idleEntries(group.pendingLeavesFrom(streamIdMin), search, count);
    expect(found.map(({ ms }) => ms)).toEqual(expected.slice(0, count).map(([ms]) => ms));
    const dueTimes = existing.map(([, time]) =>
      isIdle(time) ? nowMs : Math.max(0, time) + minIdleMs,
    );
    expect(nextIdleMs(group.pendingLeavesFrom(streamIdMin), search)).toBe(Math.min(...dueTimes));
  }
});
