import { bytes } from '../declaration.ts';

export const storage = {
  memoryBytes: bytes({
    redisName: 'kiwi-storage-memory-bytes',
    config: 'set',
    default: 'unlimited',
    range: [0, Number.MAX_SAFE_INTEGER],
    doc:
      'How much of its data the node keeps in memory. It reads the rest from disk when needed, ' +
      'so the data can be larger than memory. With 0, it reads every key from disk. With ' +
      '"unlimited", all data stay in memory. The shards on a machine share this amount. Members ' +
      'may have different values.',
  }),
};
