import type { maxmemoryPolicies } from '@kiwi/kernel';

export const mebibyte = 1024 * 1024;

/** The setting, the JavaScript heap, or the machine's memory. */
export type MemoryLimit = 'maxmemory' | 'heap' | 'memory';

/** Settings that CONFIG SET may change at any time. The names are Redis's. */
export interface MemorySettings {
  /** With 0, only the node's capacity is a limit. */
  readonly maxmemoryBytes: number;
  readonly maxmemoryPolicy: (typeof maxmemoryPolicies)[number];
  readonly maxmemorySamples: number;
  readonly lfuLogFactor: number;
  readonly lfuDecayTimeMinutes: number;
}

export const noSettings: MemorySettings = {
  maxmemoryBytes: 0,
  maxmemoryPolicy: 'noeviction',
  maxmemorySamples: 5,
  lfuLogFactor: 10,
  lfuDecayTimeMinutes: 1,
};

/** How much a node can hold on the heap and altogether, regardless of `maxmemory`. */
export type MemoryCapacity = Readonly<Record<'heapBytes' | 'totalBytes', number>>;

export const unlimitedCapacity: MemoryCapacity = { heapBytes: Infinity, totalBytes: Infinity };

/** An empty Redis uses this much, so a lower `maxmemory` refuses all writes here too. */
export const emptyBytes = mebibyte;

/** The figures of a keyspace. `contentBytes` includes the keys on disk. */
export interface Data extends Readonly<Record<`${'heap' | 'memory' | 'content'}Bytes`, number>> {
  readonly pinnedBytes?: number;
  readonly tokens?: { readonly count: number; readonly memoryBytes: number };
  readonly disk: { readonly budgetBytes: number } | null;
  readonly feeds: Readonly<Record<'bytes' | 'contentBytes' | 'roomBytes', number>> & {
    readonly list: readonly { readonly definition: { readonly bytesMax: number } }[];
  };
}
