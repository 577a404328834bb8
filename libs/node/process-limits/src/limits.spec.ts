import { describe, expect, it } from '@jest/globals';
import { diskSettings } from './disk-settings.ts';
import { suitableHeapBytes } from './engine-flags.ts';
import { memoryCapacity, shardCapacity } from './memory-capacity.ts';
import { clientsAllowedBy, openFilesLimit } from './open-files.ts';

const mebibyte = 1024 * 1024;
const gibibyte = 1024 * mebibyte;

describe('the budget for data in memory', () => {
  const capacity = { totalBytes: 1000, heapBytes: 400 };

  it('is divided among the shards with a member on the machine', () => {
    expect(diskSettings(600, capacity, null).memoryBytes).toBe(600);
    expect(
      diskSettings(600, capacity, { memory: { budgetOf: (all) => all / 3 } }).memoryBytes,
    ).toBe(200);
  });

  it('may be zero, which is not the same as none', () => {
    expect(diskSettings(0, capacity, null).memoryBytes).toBe(0);
    expect(diskSettings(null, capacity, null)).toMatchObject({
      memoryBytes: null,
      defaultBytes: 500,
    });
  });

  it('stays below the capacity that clients and the log leave', () => {
    expect(diskSettings(5000, capacity, null).memoryBytes).toBe(850);
    expect(diskSettings(5000, capacity, null, 800).memoryBytes).toBe(170);
    expect(diskSettings(5000, capacity, null, 2000).memoryBytes).toBe(0);
  });
});

describe('the size of the heap', () => {
  it('is half of the memory when Kiwi chooses it', () => {
    expect(suitableHeapBytes(24 * gibibyte)).toBe(12 * gibibyte);
  });
});

describe('the capacity of a node', () => {
  it.each([0.25, 0.5, 1, 4, 24, 256])('leaves room for garbage with %p GiB of memory', (size) => {
    const memoryBytes = size * gibibyte;
    const heapLimitBytes = memoryBytes / 2;
    const { heapBytes, totalBytes } = memoryCapacity({ heapLimitBytes, memoryBytes });
    expect(heapBytes).toBeGreaterThan(heapLimitBytes / 4);
    expect(heapBytes).toBeLessThan(heapLimitBytes * 0.76);
    // The heap is at its limit, and the rest of the data is outside of it, in pages that are not
    // completely full.
    const outside = (totalBytes - heapBytes) * 1.15;
    expect(heapLimitBytes + outside).toBeLessThan(memoryBytes);
  });

  it('is not divided among shards if each process has its own limit', () => {
    const facts = { heapLimitBytes: gibibyte, memoryBytes: 2 * gibibyte };
    const shard = { processCount: 4, memory: { capacityOf: (all: number) => all / 4 } };
    const { totalBytes } = memoryCapacity(facts);
    expect(shardCapacity(facts, shard).totalBytes).toBeLessThan(totalBytes / 4);
    const limited = { ...facts, sharedMemoryBytes: 64 * gibibyte };
    expect(shardCapacity(limited, shard).totalBytes).toBe(totalBytes);
  });

  it('is never negative', () => {
    expect(memoryCapacity({ heapLimitBytes: 1, memoryBytes: 1 })).toEqual({
      heapBytes: 0,
      totalBytes: 0,
      machineBytes: 0,
      processBytes: 0,
      unsentBytesMax: 0,
    });
  });
});

describe('open files', () => {
  it('are shared between clients and the node itself', () => {
    expect(openFilesLimit()).toBeGreaterThan(100);
    expect(clientsAllowedBy(1024)).toBe(864);
    expect(clientsAllowedBy(100)).toBe(1);
    expect(clientsAllowedBy(Infinity)).toBe(Infinity);
  });
});
