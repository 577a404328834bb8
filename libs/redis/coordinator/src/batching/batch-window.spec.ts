import { beforeEach, describe, expect, test } from '@jest/globals';
import { WriteBatch } from '../operations/batch.ts';
import { noOperation } from '../operations/unheard-operation.ts';
import { defaultLimits } from '../coordinator-options.ts';
import { MemoryCluster } from '../testing/memory-cluster.ts';
import { Turn } from '../turn.ts';
import { BatchWindow } from './batch-window.ts';
import type { BatchWindowHost, Traffic } from './batch-window.ts';

let nowMs = 0;
/** What the window has scheduled: another turn, or a timer. */
let scheduled: string[] = [];
beforeEach(() => {
  nowMs = 0;
  scheduled = [];
});

function windowOf(members: number, host: Partial<BatchWindowHost> = {}): BatchWindow {
  const schedule = (delayMs: number): (() => void) => {
    scheduled.push(`timer of ${delayMs} ms`);
    return () => void scheduled.push('cancelled');
  };
  return new BatchWindow({
    clock: { now: () => nowMs, schedule },
    turn: new Turn(
      () => scheduled.push('turn'),
      () => undefined,
    ),
    limits: defaultLimits,
    consensus: { isAlone: members === 1, isLeader: true },
    distance: { isFar: false, isNear: true },
    ...host,
  });
}

/** Whether a window closes at the end of a turn, or why not. */
function decide(window: BatchWindow, traffic: Partial<Traffic>, atMs = 0): string {
  nowMs = atMs;
  const nothing = { logged: 0, unlogged: 0, hasRoom: true, inFlight: 0, isBusy: false };
  const crowd = { readsInFlight: 0, isOnlyReading: false, isOneClient: false };
  return window.decide({ ...nothing, ...crowd, batchesInFlight: 0, ...traffic });
}

describe('a batch in a cluster', () => {
  test('stays open while each turn adds operations, for up to three more turns', () => {
    const window = windowOf(3);
    const decisions = [5, 6, 7, 8].map((unlogged) => decide(window, { unlogged }));
    expect(decisions).toEqual(['growing', 'growing', 'growing', 'closes']);
    expect(scheduled).toContain('turn');
  });

  test('closes when the last turn added nothing', () => {
    const window = windowOf(3);
    expect([5, 5].map((unlogged) => decide(window, { unlogged }))).toEqual(['growing', 'closes']);
  });

  test('closes half a millisecond after the first turn', () => {
    const window = windowOf(3);
    expect(decide(window, { unlogged: 5 }, 1)).toBe('growing');
    expect(decide(window, { unlogged: 6 }, 1.5)).toBe('closes');
  });

  test('may stay open again after another one has closed', () => {
    const window = windowOf(3);
    const decisions = [5, 5, 2].map((unlogged) => decide(window, { unlogged }));
    expect(decisions).toEqual(['growing', 'closes', 'growing']);
  });

  test('closes at once when there is nothing else to answer', () => {
    expect(decide(windowOf(3), { logged: 1 })).toBe('closes');
    expect(decide(windowOf(3), { logged: 1, isBusy: true })).toBe('growing');
  });

  test('closes at once without operations', () => {
    expect(decide(windowOf(3), { isBusy: true })).toBe('closes');
  });

  test('stays open while too many batches are in flight', () => {
    const window = windowOf(3);
    expect(decide(window, { logged: 100, hasRoom: false, inFlight: 400 })).toBe(
      'insufficientMemory',
    );
    expect(decide(window, { logged: 100, inFlight: 300 })).toBe('growing');
  });
});

// On a single node, batches do not stay open for more turns. So these show only the delay.

/** Lets a batch leave after a delay, with this number of operations at a time. */
function leave(window: BatchWindow, atOnce: number, atMs: number, tookMs = 0): void {
  const traffic = { logged: 8, inFlight: atOnce - 8 };
  expect(decide(window, traffic, atMs - 10)).toBe('delayed');
  expect(decide(window, traffic, atMs)).toBe('closes');
  decide(window, {}, atMs + tookMs);
}

/** A window that has recently seen fifty operations at a time. */
function afterFifty(): BatchWindow {
  const window = windowOf(1);
  leave(window, 50, 4);
  return window;
}

describe('a small batch', () => {
  test('waits while others are in flight, up to ten milliseconds', () => {
    const window = windowOf(1);
    const traffic = { logged: 3, inFlight: 20 };
    const decisions = [10, 19.9, 20].map((atMs) => decide(window, traffic, atMs));
    expect(decisions).toEqual(['delayed', 'delayed', 'closes']);
    expect(scheduled).toEqual(['timer of 10 ms', 'cancelled']);
  });

  test('leaves at once when there are few operations at a time', () => {
    const window = windowOf(1);
    for (let atMs = 0; atMs < 10; atMs++) {
      expect(decide(window, { logged: 1, inFlight: 2 }, atMs)).toBe('closes');
    }
  });

  test('waits up to a millisecond for the clients that the last batch answered', () => {
    const window = afterFifty();
    const decisions = [10, 10.9, 11].map((atMs) => decide(window, { logged: 3 }, atMs));
    expect(decisions).toEqual(['delayed', 'delayed', 'closes']);
  });

  test.each([
    [3, 3],
    [50, 4],
  ])('waits for them longer after a batch of %d ms', (tookMs, waitMs) => {
    const window = windowOf(1);
    leave(window, 50, 10, tookMs);
    const decisions = [0, waitMs - 0.1, waitMs].map((ms) =>
      decide(window, { logged: 3 }, 100 + ms),
    );
    expect(decisions).toEqual(['delayed', 'delayed', 'closes']);
  });

  test('of a lone writer sets no timer, also if its pipelines vary', () => {
    const window = windowOf(1);
    for (const logged of [1, 7, 1, 5, 2, 1]) {
      expect(decide(window, { logged, isOneClient: true })).toBe('closes');
    }
    expect(scheduled).toEqual([]);
  });

  test('does not wait if its commands have been slow twice in a row', () => {
    const window = afterFifty();
    const decisions = [1, 2].map(() => {
      window.applied(10, 3);
      return decide(window, { logged: 2, inFlight: 10 }, 10);
    });
    expect(decisions).toEqual(['delayed', 'closes']);
  });

  test('leaves when most of them have sent their next command', () => {
    const window = afterFifty();
    const decisions = [10, 46, 47].map((logged) => decide(window, { logged }, 10));
    expect(decisions).toEqual(['delayed', 'delayed', 'closes']);
  });

  test('waits less often the more often it waited in vain', () => {
    const window = afterFifty();
    const waits: number[] = [];
    for (let batch = 0; batch < 34; batch++) {
      const atMs = 10 + batch * 10;
      leave(window, 79, atMs);
      if (decide(window, { logged: 3 }, atMs) === 'closes') continue;
      waits.push(batch);
      expect(decide(window, { logged: 3 }, atMs + 1)).toBe('closes');
    }
    expect(waits).toEqual([0, 1, 2, 4, 8, 16, 32]);
  });

  test('does not wait for a number of operations that is no longer usual', () => {
    const window = afterFifty();
    for (let batch = 1; batch <= 60; batch++) leave(window, 13, 10 * batch);
    expect(decide(window, { logged: 15 }, 1000)).toBe('closes');
    expect(decide(afterFifty(), { logged: 15 }, 1000)).toBe('delayed');
  });
});

describe('a small batch of reads', () => {
  const reads = { unlogged: 1, readsInFlight: 20, isOnlyReading: true };

  test('waits for the one before it, and then for its clients', () => {
    const window = windowOf(3);
    expect(decide(window, reads, 0)).toBe('growing');
    const decisions = [1, 1.9, 2].map((atMs) =>
      decide(window, { ...reads, readsInFlight: 0 }, atMs),
    );
    expect(decisions).toEqual(['growing', 'growing', 'closes']);
  });

  test('does not wait without messages, beside writes, or if members may be far', () => {
    expect(decide(windowOf(1), reads)).toBe('closes');
    expect(decide(windowOf(3, { hasLeaseReads: true }), reads)).toBe('closes');
    expect(decide(windowOf(3), { ...reads, isOnlyReading: false })).toBe('closes');
    expect(decide(windowOf(3, { distance: { isFar: false, isNear: false } }), reads)).toBe(
      'closes',
    );
  });
});

describe('a batch of sixty operations', () => {
  test('does not wait', () => {
    expect(decide(afterFifty(), { logged: 60, inFlight: 400 }, 10)).toBe('closes');
  });
});

describe('a batch', () => {
  test('is full at the limit of bytes or operations', () => {
    const window = windowOf(1);
    const batch = new WriteBatch(0);
    expect(window.isFull(batch)).toBe(false);
    const large = Buffer.alloc(defaultLimits.batchBytesMax);
    batch.frames.add(0, large, 0, large.length);
    expect(window.isFull(batch)).toBe(true);
    const long = new WriteBatch(0);
    long.operations = Array.from({ length: defaultLimits.batchOperationsMax }, () => noOperation);
    expect(window.isFull(long)).toBe(true);
  });
});

describe('commands of immediately successive turns', () => {
  const rounds = 20;

  /** The number of batches over all rounds. */
  async function batchesOf(nodes: number, ...perTurn: readonly number[]): Promise<number> {
    const cluster = await MemoryCluster.start(nodes);
    try {
      const leader = await cluster.leader();
      await cluster.client(leader).run('SET', 'n', '0');
      const before = leader.coordinator.statistics.batches;
      for (let round = 0; round < rounds; round++) {
        const answers: Promise<string>[] = [];
        for (const count of perTurn) {
          for (let i = 0; i < count; i++) answers.push(cluster.client(leader).run('INCR', 'n'));
          await cluster.sleep(0);
        }
        await Promise.all(answers);
      }
      const batches = leader.coordinator.statistics.batches - before;
      const sum = rounds * perTurn.reduce((a, b) => a + b, 0);
      expect(await cluster.client(leader).run('GET', 'n')).toBe(
        `$${`${sum}`.length}\r\n${sum}\r\n`,
      );
      return batches;
    } finally {
      await cluster.stop();
    }
  }

  test('share a batch on a single node too, until it has the usual size', async () => {
    expect(await batchesOf(1, 12, 4, 4, 4)).toBe(rounds * 2);
  });

  test('share a batch in a cluster', async () => {
    expect(await batchesOf(3, 2, 1)).toBe(rounds);
  });

  test('do not share a batch on a single node', async () => {
    expect(await batchesOf(1, 2, 1)).toBe(rounds * 2);
  });

  test('do not share a batch when the first command was alone', async () => {
    expect(await batchesOf(3, 1, 1)).toBe(rounds * 2);
  });
});
