import type { StateMemory } from '@kiwi/checkpoint';
import type { Keyspace } from '@kiwi/keyspace';
import type { MemoryCapacity } from '@kiwi/replica';

/** Ratio of the size of small keys in memory to their size in a checkpoint. */
const bytesPerCheckpointByte = 1.5;

/** Decides whether this node can hold a peer's state in addition to its own while loading it. */
export function stateMemory(
  keyspace: Pick<Keyspace, 'heapBytes' | 'memoryBytes'>,
  capacity: MemoryCapacity,
  stateLost: StateMemory['stateLost'],
): StateMemory {
  return {
    // The part on the heap is not known in advance, so assume all of it.
    hasRoomFor: (bytes) =>
      keyspace.heapBytes + bytes <= capacity.heapBytes &&
      keyspace.memoryBytes + bytes * bytesPerCheckpointByte <= capacity.totalBytes,
    stateLost,
  };
}
