export { watchThrottling } from './cpu-throttling.ts';
export { budgetShare, diskSettings } from './disk-settings.ts';
export { engineOptions, setSafetyFlags } from './engine-flags.ts';
export { garbageCollector, processCollector } from './garbage-collector.ts';
export { computingMinMs, HangWatch, lookMs } from './hang-watch.ts';
export { LoadingWatch } from './loading-watch.ts';
export {
  machineSize,
  memoryCapacity,
  memoryFacts,
  shardCapacity,
  stateMemory,
} from './memory-capacity.ts';
export type { MemoryFacts, NodeCapacity } from './memory-capacity.ts';
export { clientsAllowedBy, spareConnections } from './open-files.ts';
export { processFacts } from './process-facts.ts';
export type { ProcessFacts } from './process-facts.ts';
export { processorTimeOf } from './processor-time.ts';
export { reportLimits } from './report-limits.ts';
export { lessIoThreads } from './thread-memory.ts';
