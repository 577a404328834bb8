import { describe, expect, it } from '@jest/globals';
import { capacityOf, footprintOf, memoryShortfallOf, restartShortfallOf } from './admission.ts';
import type { Footprint, MachineSize } from './admission.ts';
import { Ledger } from './ledger.ts';
import { mebibyte } from './limits.ts';

function machine(mebibytes: number, hasBudget = false): MachineSize {
  const memoryBytes = mebibytes * mebibyte;
  return {
    memoryBytes,
    processBytes: capacityOf(memoryBytes),
    heapBytes: memoryBytes / 4,
    hasBudget,
  };
}

function data(keys: number, { heap = 0, indexes = 0 } = {}): Footprint {
  return {
    baseBytes: 30 * mebibyte,
    keyBytes: keys * mebibyte,
    residentBytes: indexes * mebibyte,
    heapBytes: heap * mebibyte,
  };
}

describe('a new member', () => {
  const shortfall = (size: MachineSize, footprint: Footprint, voters = [machine(2048)]) => {
    const layoutOf = (one: MachineSize) => ({ size: one, members: [footprint] });
    return memoryShortfallOf('it', layoutOf(size), voters.map(layoutOf));
  };

  it('may be smaller than the others while the data fit', () => {
    expect(shortfall(machine(256), data(59))).toBeNull();
    expect(shortfall(machine(256), data(80))).toContain(
      '90 MiB of memory for data, and needs 110 MiB',
    );
  });

  it('needs a heap for large values', () => {
    expect(shortfall(machine(512), data(200, { heap: 200 }))).toContain('128 MiB of heap');
  });

  it('joins an overfull cluster if it is about as large as the smallest voter', () => {
    const voters = [machine(2048), machine(1024)];
    expect(shortfall(machine(1020), data(650), voters)).toBeNull();
    expect(shortfall(machine(1000), data(650), voters)).not.toBeNull();
  });

  it('is not excused by a small voter with a budget', () => {
    expect(shortfall(machine(256), data(80), [machine(256, true)])).not.toBeNull();
  });

  it('needs memory only for the indexes if it has a budget', () => {
    expect(shortfall(machine(256, true), data(900, { heap: 400 }))).toBeNull();
    expect(shortfall(machine(256, true), data(900, { indexes: 70 }))).toContain('needs 100 MiB');
  });
});

describe('a start with more processes', () => {
  const size = machine(1024);

  it('names the limit that it would leave', () => {
    expect(restartShortfallOf('it', { size, processes: 4, members: [data(100)] })).toBeNull();
    expect(restartShortfallOf('it', { size, processes: 4, members: [data(520)] })).toContain(
      'With cluster.shards = 4, it would have 269 MiB of memory for data, and needs 649 MiB.',
    );
  });

  it('goes by the largest shard while the shares are equal', () => {
    const layout = { size, processes: 3, members: [data(200), data(0)] };
    expect(restartShortfallOf('it', layout)).toBeNull();
    expect(restartShortfallOf('it', { ...layout, hasEqualShares: true })).toContain(
      'needs 460 MiB',
    );
  });

  it('is the way out for a node whose heap is full', () => {
    const members = [data(1030, { heap: 1030 })];
    expect(restartShortfallOf('it', { size: machine(4096), processes: 2, members })).toBeNull();
  });
});

it('a footprint leaves out clients, feeds and keys on disk', () => {
  const feeds = { bytes: 50, contentBytes: 50, roomBytes: Infinity, list: [] };
  const footprints = [null, { budgetBytes: 600 }].map((disk) => {
    const figures = { heapBytes: 100, memoryBytes: 600, contentBytes: 600, disk, feeds };
    const ledger = new Ledger(figures, () => true);
    ledger.accounts.connections.measureWith(() => 1000);
    ledger.accounts.users.measureWith(() => 7);
    ledger.measure();
    return footprintOf(ledger);
  });
  expect(footprints).toMatchObject([
    { keyBytes: 550, residentBytes: 7, heapBytes: 57 },
    { keyBytes: 0, residentBytes: 7, heapBytes: 7 },
  ]);
});
