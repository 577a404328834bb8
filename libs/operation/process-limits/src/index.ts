export { availableMemoryBytes } from './available-memory.ts';
export { engineEnvironment, engineFlags, replaceEngineFlags } from './engine-flags.ts';
export { configuredHeapBytes } from './heap-limit.ts';
export { LoadingWatch } from './loading-watch.ts';
export { memoryCapacity, memoryFacts, shardCapacity } from './memory-capacity.ts';
export { clientsAllowedBy, openFilesLimit, spareConnections } from './open-files.ts';
export { reportLimits } from './report-limits.ts';
export { stateMemory } from './state-memory.ts';
