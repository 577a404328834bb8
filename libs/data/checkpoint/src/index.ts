export { CheckpointStore } from './checkpoint-store.ts';
export type { StateMemory } from './checkpoint-store.ts';
export { decodeCheckpointMeta, encodeCheckpointMeta } from './checkpoint-meta.ts';
export type { CheckpointMeta, MetaRecord } from './checkpoint-meta.ts';
export { readLists } from './list-pages.ts';
export { CheckpointStatus } from './checkpoint-status.ts';
/** @public The example of the README imports this. */
export type { CheckpointFiles } from './checkpoint-files.ts';
export { lifetimeOf } from './keyspace-save.ts';
