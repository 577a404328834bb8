import { describe, expect, it } from '@jest/globals';
import type { Entry, SnapshotMeta } from '../../core/types.ts';
import type { SnapshotStore } from '../../ports/snapshot-store.ts';
import { completeSnapshotOptions } from './snapshot-options.ts';
import type { SnapshotOptions } from './snapshot-options.ts';
import { SnapshotSaver } from './snapshot-saver.ts';
import type { SnapshotSaverOptions } from './snapshot-saver.ts';

/** A snapshot is due after eight entries or a second, and never ends. */
function node(further: Partial<SnapshotOptions> = {}) {
  let index = 0;
  let applyMs = 0;
  let urgency: (() => number) | undefined;
  const save: SnapshotStore['save'] = (_, given) => new Promise(() => (urgency = given));
  const store = { open: () => Promise.resolve(null), save } as SnapshotStore;
  const saver = new SnapshotSaver({
    options: completeSnapshotOptions({ store, logBytes: 8 * 64, intervalMs: 1_000, ...further }),
    snapshot: null,
    bytesSinceSnapshot: 0,
    meta: () => ({ index }),
    saving: () => undefined,
    isApplying: () => false,
    isPaused: () => false,
    applyMs: () => applyMs,
  } as unknown as SnapshotSaverOptions);
  saver.tick(0);
  /** Applies entries at this time. Returns the urgency of the snapshot, or null without one. */
  const after = (entries: number, nowMs = 0): number | null => {
    for (let i = 0; i < entries; i++) {
      saver.applied([{ index: ++index, data: new Uint8Array() } as Entry]);
    }
    saver.tick(nowMs);
    return urgency?.() ?? null;
  };
  const afterWork = (ms: number): number | null => {
    applyMs += ms;
    return after(1);
  };
  return { saver, after, afterWork };
}

const never = { mayBegin: () => false };

describe('a snapshot that is due', () => {
  it('waits for its turn', () => {
    const { after } = node({ mayBegin: (dueForMs) => dueForMs >= 100 });
    expect([after(7, 50), after(1, 149), after(0, 150)]).toEqual([null, null, 0]);
  });

  it('waits only for a quarter of its log or its interval', () => {
    const bySize = node(never);
    const byTime = node(never);
    expect([bySize.after(9), bySize.after(1)]).toEqual([null, 0]);
    expect([byTime.after(1, 1_249), byTime.after(0, 1_250)]).toEqual([null, 0]);
  });

  it('does not wait if a caller or the store asks for it', () => {
    const { saver, after } = node(never);
    after(8);
    void saver.save();
    expect(after(0)).toBe(1);
    expect(node({ ...never, isDue: () => true }).after(1)).toBe(0);
  });

  it('becomes urgent as the log grows', () => {
    const { after } = node();
    expect([after(8), after(1), after(1), after(1)]).toEqual([0, 0.5, 1, 1]);
  });

  it.each(['save', 'hold'] as const)('is urgent as soon as %s waits for it', (call) => {
    const { saver, after } = node();
    after(8);
    void saver[call]();
    expect(after(0)).toBe(1);
  });
});

describe('the time spent in apply', () => {
  const replayMs = () => 100;

  it('makes a snapshot due, and then urgent', () => {
    const { afterWork } = node({ replayMs, logBytes: Infinity });
    expect([99, 1, 5, 20].map(afterWork)).toEqual([null, 0, 0.2, 1]);
  });

  it('lets a snapshot wait for its turn for a quarter of that time', () => {
    const { afterWork } = node({ ...never, replayMs });
    expect([124, 1].map(afterWork)).toEqual([null, 0]);
  });

  it("counts anew after a peer's snapshot", () => {
    const { saver, afterWork } = node({ replayMs });
    afterWork(99);
    saver.installed({ index: 1 } as SnapshotMeta);
    expect([99, 1].map(afterWork)).toEqual([null, 0]);
  });

  it('does not count by default', () => {
    expect(node().afterWork(1e9)).toBeNull();
  });
});
