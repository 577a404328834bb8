export { MemoryShards } from './memory-shards.ts';
