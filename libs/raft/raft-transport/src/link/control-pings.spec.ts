import { beforeEach, describe, expect, test } from '@jest/globals';
import { ManualClock } from '@kiwi/kernel/testing';
import { ControlPings } from './control-pings.ts';

describe('ControlPings', () => {
  let clock: ManualClock;
  let stamps: number[];
  let contacts: number[];
  let silentAt: number[];
  let pings: ControlPings;
  beforeEach(() => {
    clock = new ManualClock();
    stamps = [];
    contacts = [];
    silentAt = [];
    const timing = { pingIntervalMs: 100, silenceMaxMs: 300 };
    pings = new ControlPings(clock, timing, {
      sendPing: (stamp) => stamps.push(stamp),
      contact: (roundTripMs) => contacts.push(roundTripMs),
      silent: () => silentAt.push(clock.now()),
    });
  });

  test('pings at once and then regularly, and measures the answers', async () => {
    pings.start();
    await clock.advance(7);
    pings.pong(stamps[0] ?? Number.NaN);
    await clock.advance(100);
    expect([stamps, contacts]).toEqual([[0, 100], [7]]);
  });

  test('reports silence after the given time without an answer, once', async () => {
    pings.start();
    await clock.advance(299);
    expect(silentAt).toEqual([]);
    await clock.advance(2000);
    expect([silentAt, clock.pendingTimers]).toEqual([[300], 0]);
  });

  test('does not report silence while answers come', async () => {
    pings.start();
    for (let i = 0; i < 50; i++) {
      await clock.advance(90);
      pings.pong(clock.now());
    }
    expect(silentAt).toEqual([]);
  });

  describe('with a peer that needs to be heard only every 200 ms', () => {
    /** Runs for a second. The peer sends a heartbeat every 200 ms if `heard` is given. */
    async function run(roundTripMs: number | null, heard?: boolean[]): Promise<number[]> {
      stamps = [];
      answerMs = roundTripMs;
      for (let i = 0; i < 5; i++) {
        await clock.advance(150);
        heard?.push(pings.heard());
        await clock.advance(50);
      }
      return stamps;
    }
    let answerMs: number | null;
    beforeEach(() => {
      const timing = { pingIntervalMs: 100, contactIntervalMs: 200, silenceMaxMs: 3000 };
      answerMs = 1;
      pings = new ControlPings(clock, timing, {
        sendPing(stamp) {
          stamps.push(stamp);
          if (answerMs !== null) clock.schedule(answerMs, () => pings.pong(stamp));
        },
        contact: () => undefined,
        silent: () => silentAt.push(clock.now()),
      });
      pings.start();
    });

    test('pings that often while nothing else arrives', async () => {
      expect(await run(1)).toEqual([200, 400, 600, 800, 1000]);
    });

    test('pings once a second while the peer is heard, and at once when that ends', async () => {
      expect(await run(1, [])).toEqual([1000]);
      expect((await run(1))[0]).toBe(1200);
    });

    test('finds a connection that works in one direction only', async () => {
      const heard: boolean[] = [];
      for (let second = 0; second < 4; second++) await run(null, heard);
      expect([heard.indexOf(false), heard.lastIndexOf(true), silentAt]).toEqual([5, 4, [4000]]);
    });

    test('leaves out no ping on a slow network', async () => {
      await run(250, []);
      expect(await run(250, [])).toHaveLength(10);
    });
  });

  test('stops', async () => {
    pings.start();
    pings.stop();
    await clock.advance(1000);
    expect([stamps, silentAt, clock.pendingTimers]).toEqual([[0], [], 0]);
  });
});
