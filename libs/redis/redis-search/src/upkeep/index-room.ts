import type { ServerContext } from '@kiwi/redis-server';

/**
 * How far beyond the node's capacity an index may take the memory in use, as a share of it.
 *
 * - A `new` index stops short of it, so that it never makes the node refuse writes or evict keys.
 * - A `rebuilt` one did fit before, perhaps into a node that was then filled to the brim.
 * - A `built` one grows only by writes, which end when the node is full.
 */
const overshoot = { new: -1 / 64, rebuilt: 1 / 16, built: 1 / 8 } as const;

export type Standing = keyof typeof overshoot;

/** The memory that an index may still take. It is negative if the index does not fit. */
export function roomFor(standing: Standing, context: ServerContext): number {
  const { coordinator, keyspace, memory } = context;
  const { totalBytes, heapBytes } = coordinator.memory.capacity;
  const share = 1 + overshoot[standing];
  // With data on disk, the cache gives way.
  const budgetBytes = keyspace.disk?.budgetBytes ?? Infinity;
  return Math.min(
    totalBytes * share - Math.min(keyspace.memoryBytes, budgetBytes) - memory.otherBytes,
    // Indexes have little on the heap, so a heap that values have filled must not stop them.
    heapBytes * (1 + overshoot.built) - keyspace.heapBytes - memory.otherHeapBytes,
  );
}
