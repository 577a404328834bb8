import { describe, expect, it } from '@jest/globals';
import { Keyspace } from '@kiwi/keyspace';
import { CheckpointPace } from './checkpoint-pace.ts';
import { Slices, whileServing } from './slices.ts';

/** A checkpoint of a node that uses 400 of its 1,000 bytes. */
function checkpoint(urgency = 0) {
  let nowMs = 0;
  const { lookups, disk, diskSettings } = new Keyspace();
  const keyspace = { lookups, disk, diskSettings, changes: 0, heapBytes: 40, memoryBytes: 400 };
  const schedule = (delayMs: number, callback: () => void) => {
    nowMs += delayMs;
    queueMicrotask(callback);
    return () => undefined;
  };
  const clock = { now: () => nowMs, schedule };
  const capacity = { heapBytes: 100, totalBytes: 1_000 };
  const pace = new CheckpointPace(keyspace, { clock, capacity }, () => urgency);
  const slices = new Slices(clock.now, () => Promise.resolve(), whileServing, {
    urgency: () => 0,
    restAfter: (sliceMs) => pace.restAfter(sliceMs),
  });
  /** Works for 100 ms beside a client. Returns the share of the time that the work took. */
  const share = async (client = (): unknown => keyspace.changes++): Promise<number> => {
    const begunMs = nowMs;
    for (let step = 0; step < 400; step++) {
      nowMs += 0.25;
      client();
      if (slices.over) await slices.yield();
    }
    return 100 / (nowMs - begunMs);
  };
  return { keyspace, pace, share };
}

describe('the pace of a checkpoint', () => {
  it.each([
    [0, 0.1],
    [0.5, 0.32],
    [1, 1],
  ])('at the urgency %d is %d of the time', async (urgency, expected) => {
    expect(await checkpoint(urgency).share()).toBeCloseTo(expected);
  });

  it('is full without clients, and low again for a reader', async () => {
    const { share, keyspace } = checkpoint();
    await share(() => undefined);
    expect(await share(() => undefined)).toBe(1);
    expect(await share(() => keyspace.lookups.hits++)).toBeCloseTo(0.1);
  });

  it('is full once it is hurried', async () => {
    const { share, pace } = checkpoint();
    pace.hurry();
    expect(await share()).toBe(1);
  });

  it.each([
    { memoryBytes: 601 },
    { heapBytes: 61 },
    { diskSettings: { memoryBytes: 0 } },
    { disk: {} },
  ])('is full when memory depends on it: %j', async (change) => {
    const { share, keyspace } = checkpoint();
    Object.assign(keyspace, change);
    expect(await share()).toBe(1);
  });
});
