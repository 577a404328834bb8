import { beforeEach, expect, it } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { MovePace } from './move-pace.ts';

type Clients = readonly [perSecond: number, latencyMs: number];

let clock: ManualClock;
let pace: MovePace;
let load: { commands: number; waitedMs: number };
let clients: Clients;
let countedMs: number;

function count(): typeof load {
  const commands = (clients[0] * (clock.now() - countedMs)) / 1_000;
  countedMs = clock.now();
  load.commands += commands;
  load.waitedMs += commands * clients[1];
  return load;
}

/** The share of the time that moves get in the last of some periods. */
async function shareWith(resting: Clients, moving: Clients, periods = 15): Promise<number> {
  let share = NaN;
  for (let left = periods; left > 0; left--) {
    const startMs = clock.now();
    clients = resting;
    share = NaN;
    await clock.advance(1);
    void pace.burst(async (endMs) => {
      const burstMs = endMs - clock.now();
      clients = moving;
      await clock.sleep(burstMs);
      share = burstMs / (endMs - startMs);
    });
    await clock.until(() => share > 0);
  }
  return share;
}

beforeEach(() => {
  clock = new ManualClock();
  pace = new MovePace(clock, count);
  load = { commands: 0, waitedMs: 0 };
  countedMs = 0;
});

// prettier-ignore
it.each<[string, number, Clients, Clients]>([
  ['there are no clients', 1, [0, 0], [0, 0]],
  ['clients notice nothing', 0.9, [10_000, 2], [10_000, 2]],
  ['a tiny latency doubles', 0.9, [10_000, 0.1], [10_000, 0.2]],
  ['only a monitor asks', 0.9, [2, 1], [2, 30]],
  ['the latency doubles at a steady rate', 0.5, [10_000, 9], [10_000, 19]],
  ['the rate halves', 0.5, [10_000, 2], [5_000, 2]],
  ['clients stand still', 0.25, [10_000, 2], [0, 0]],
])('if %s, moves get %d of the time', async (_, share, resting, moving) => {
  expect(await shareWith(resting, moving)).toBeCloseTo(share, 2);
});

it('follows a load that comes and goes, also across a reset of the statistics', async () => {
  await shareWith([0, 0], [0, 0]);
  expect(await shareWith([10_000, 2], [1_000, 20], 4)).toBeLessThan(0.4);
  load = { commands: 0, waitedMs: 0 };
  expect(await shareWith([10_000, 2], [1_000, 20], 2)).toBeLessThan(0.4);
  expect(await shareWith([0, 0], [0, 0], 25)).toBeCloseTo(1, 2);
});

it('forgets the clients of an earlier change', async () => {
  await shareWith([10_000, 2], [0, 0]);
  await clock.advance(60_000);
  expect(await shareWith([0, 0], [0, 0], 2)).toBeCloseTo(1, 2);
});
