export { LevelLogStorage } from './leveldb/level-log-storage.ts';
export type { LevelLogStorageOptions } from './leveldb/level-log-storage.ts';
export { storedLogEngine } from './log-engine.ts';
export type { LogEngine } from './log-engine.ts';
export type {
  KeyRange,
  LogDatabaseTuning,
  LogOperation,
  RecordDatabase,
} from './database/log-database.ts';
export { openDatabase } from './database/log-database.ts';
export { lockDirectory } from './database/directory-lock.ts';
export type { DirectoryLock } from './database/directory-lock.ts';
export { NodeIdentityStore } from './database/node-identity-store.ts';
export type { DirectoryClaim } from './database/node-identity-store.ts';
export type { WholeFiles } from './database/log-mark.ts';
export type { SegmentDisk, SegmentFile } from './segments/segment-disk.ts';
export { SegmentLogStorage } from './segments/segment-log-storage.ts';
export type { SegmentLogStorageOptions } from './segments/segment-log-storage.ts';
