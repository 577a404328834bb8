export { agedHeader, countersOfHeader } from './aged-header.ts';
export { drawPage, drawRest, MemoryCheckpoint, snapshotOf } from './memory-checkpoint.ts';
export { MemoryRuns, onDisk } from './memory-runs.ts';
