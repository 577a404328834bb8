export { CheckpointStore } from './checkpoint-store.ts';
export type { StateMemory } from './checkpoint-store.ts';
export { decodeCheckpointMeta } from './meta/decode-meta.ts';
export { encodeCheckpointMeta } from './meta/encode-meta.ts';
export type { CheckpointMeta, MetaRecord } from './meta/checkpoint-meta.ts';
export { readLists } from './list-pages.ts';
export { CheckpointStatus } from './checkpoint-status.ts';
/** @public The example of the README imports this. */
export type { CheckpointFiles } from './checkpoint-files.ts';
export { lifetimeOf } from './keyspace-save.ts';
