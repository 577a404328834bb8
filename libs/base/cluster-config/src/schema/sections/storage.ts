import { bytes } from '../declaration.ts';

export const storage = {
  memoryBytes: bytes({
    redisName: 'kiwi-storage-memory-bytes',
    config: 'set',
    default: 'unlimited',
    range: [0, Number.MAX_SAFE_INTEGER],
    doc:
      'The memory budget: how much data the node keeps in memory. It reads the rest from disk ' +
      'on demand, so the dataset can be larger than memory. With 0, every key is read from ' +
      'disk. With "unlimited", all data stays in memory, unless it is already on disk. The ' +
      'shards of a machine share the budget, and members may have different budgets.',
  }),
};
