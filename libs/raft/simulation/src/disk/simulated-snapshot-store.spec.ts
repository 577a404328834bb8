import { describe, expect, it } from '@jest/globals';
import { SeededRandom } from '@kiwi/kernel/testing';
import { SimulatedSnapshotStore } from './simulated-snapshot-store.ts';

const snapshot = (index: number) => ({
  meta: { index, term: 1, membership: { index: 0, data: new Uint8Array() } },
  bytes: new Uint8Array([index]),
});

describe('SimulatedSnapshotStore', () => {
  it('shows a snapshot only once it is durable', () => {
    const store = new SimulatedSnapshotStore(new SeededRandom(1));
    store.begin(snapshot(3));
    expect(store.newest).toBeNull();
    store.complete();
    expect(store.newest?.meta.index).toBe(3);
    store.begin(snapshot(5));
    store.abandon();
    expect(store.newest?.meta.index).toBe(3);
  });

  it('has the old one or the new one after a crash', () => {
    const found = new Set<number | undefined>();
    for (let seed = 0; seed < 20; seed += 1) {
      const store = new SimulatedSnapshotStore(new SeededRandom(seed));
      store.begin(snapshot(3));
      store.complete();
      store.begin(snapshot(5));
      store.crash();
      found.add(store.newest?.meta.index);
      store.begin(snapshot(6));
    }
    expect([...found].sort()).toEqual([3, 5]);
  });

  it('accepts one at a time', () => {
    const store = new SimulatedSnapshotStore(new SeededRandom(1));
    store.begin(snapshot(3));
    expect(() => store.begin(snapshot(4))).toThrow('already');
  });
});
