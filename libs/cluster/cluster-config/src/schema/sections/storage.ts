import type { Setting } from '../setting.ts';

export const storageSettings: readonly Setting[] = [
  {
    section: 'storage',
    key: 'memory_bytes',
    redisName: 'kiwi-storage-memory-bytes',
    type: 'integer',
    default: 'unlimited',
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    unit: 'bytes',
    doc:
      'How much of its data the node keeps in memory. It reads the rest from disk when needed, ' +
      'so the data can be larger than memory. With 0, it reads every key from disk. With ' +
      '"unlimited", all data stay in memory. The shards on a machine share this amount. Members ' +
      'may have different values.',
  },
];
