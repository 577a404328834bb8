export type { CachedFile, Geometry, Survival } from './cached-file.ts';
export { completeFileHandles } from './file-handles.ts';
export { FileTree, systemError } from './file-tree.ts';
export type { Folder } from './file-tree.ts';
export { MemoryFileSystem, partsOf } from './memory-file-system.ts';
export type { FileContent, MemoryFile } from './memory-file-system.ts';
export {
  createDirectory,
  createPrivateFile,
  makePrivate,
  privateFileMode,
  readFully,
  replaceFile,
  syncDirectory,
  withFile,
} from './real-files.ts';
export { ScriptedCalls } from './system-calls.ts';
export type { CallKind, DiskFault, SystemCalls } from './system-calls.ts';
