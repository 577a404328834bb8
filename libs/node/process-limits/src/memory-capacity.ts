import type { StateMemory } from '@kiwi/checkpoint';
import type { Keyspace } from '@kiwi/keyspace';
import { capacityOf, wholeBytes } from '@kiwi/memory';
import type { MachineSize, MemoryCapacity } from '@kiwi/memory';
import {
  availableMemoryBytes,
  heapLimitBytes,
  sharedMemoryBytes,
  threadCodeBytes,
} from './heap-limit.ts';

/** Heap size of a node without data. */
const emptyHeapBytes = 32 * 1024 * 1024;
/** What a node adds to its loaded code, such as tables and compiled functions. */
const runningBytes = 8 * 1024 * 1024;
/** The rest is for garbage, for commands in flight, and for checkpoints. */
const heapShare = 0.75;

/** Batches that are in the log and not yet applied, with their parsed commands. */
const batchesBytes = 16 * 1024 * 1024;
/** Limit for commands that wait to be sent. Above it, connections are read more slowly. */
const unsentShare = 1 / 32;
const unsentBytesMax = 64 * 1024 * 1024;

export interface NodeCapacity extends MemoryCapacity {
  readonly unsentBytesMax: number;
  /** What `totalBytes` may be for all shards of the machine together, and for this process. */
  readonly machineBytes: number;
  readonly processBytes: number;
}

export interface MemoryFacts {
  /** The heap size available for long-lived objects. */
  readonly heapLimitBytes: number;
  /** What the heap held before the node started. Unbundled modules take twice the usual. */
  readonly loadedHeapBytes?: number;
  /** The memory that this process may use. */
  readonly memoryBytes: number;
  /** The memory for all shards together. Default: `memoryBytes`. */
  readonly sharedMemoryBytes?: number;
  /** What the compiled code of each further thread takes from `memoryBytes`. Default: 0. */
  readonly threadCodeBytes?: number;
}

export function memoryFacts(): MemoryFacts {
  return {
    heapLimitBytes: heapLimitBytes(),
    memoryBytes: availableMemoryBytes(),
    sharedMemoryBytes: sharedMemoryBytes(),
    threadCodeBytes: threadCodeBytes(),
  };
}

/** How much data a node can hold without being killed by V8 or the operating system. */
export function memoryCapacity(facts: MemoryFacts): NodeCapacity {
  const { heapLimitBytes, memoryBytes, loadedHeapBytes = 0 } = facts;
  const emptyBytes = Math.max(emptyHeapBytes, loadedHeapBytes + runningBytes);
  const heapBytes = Math.max(0, heapLimitBytes - emptyBytes - batchesBytes);
  const totalBytes = capacityOf(memoryBytes);
  return {
    heapBytes: heapBytes * heapShare,
    totalBytes,
    machineBytes: totalBytes,
    processBytes: totalBytes,
    unsentBytesMax: Math.min(unsentBytesMax, heapBytes * unsentShare),
  };
}

/** The capacity of a shard. The shards on a machine share its memory, and their shares change. */
export function shardCapacity(
  facts: MemoryFacts,
  shard: {
    readonly processCount: number;
    readonly memory: { capacityOf(machineBytes: number): number };
  },
): NodeCapacity {
  const own = memoryCapacity(facts);
  const machineBytes = capacityOf(facts.sharedMemoryBytes ?? facts.memoryBytes, shard.processCount);
  return {
    ...own,
    machineBytes,
    get totalBytes() {
      return Math.min(own.totalBytes, shard.memory.capacityOf(machineBytes));
    },
  };
}

/** What a machine tells those who decide whether it is large enough. */
export function machineSize(facts: MemoryFacts, budgetBytes: number | null): MachineSize {
  const { processBytes, heapBytes } = memoryCapacity(facts);
  return {
    memoryBytes: wholeBytes(facts.sharedMemoryBytes ?? facts.memoryBytes),
    processBytes: wholeBytes(processBytes),
    heapBytes: wholeBytes(heapBytes),
    hasBudget: budgetBytes !== null,
  };
}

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
