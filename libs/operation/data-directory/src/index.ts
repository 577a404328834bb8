export { copyCheckpoint, removeCopies } from './checkpoint-copy.ts';
export { isCheckpointDamage, isDamage } from './damage.ts';
export { createPrivate, ensurePrivate, exists, readText } from './disk/disk.ts';
export type { Disk, DiskSpace, LogOptions, NodeLog } from './disk/disk.ts';
export { memoryDisk } from './disk/memory-disk.ts';
export { realDisk } from './disk/real-disk.ts';
export { BacklogFile } from './files/backlog-file.ts';
export { ClusterIdFile } from './files/cluster-id.ts';
export { markExtraPorts, withExtraPorts } from './files/extra-ports.ts';
export { keepFirstMembers } from './files/first-members.ts';
export { Founding } from './files/founding.ts';
export { LastAddress } from './files/last-address.ts';
export {
  isLoopback,
  isProtected,
  mainBindings,
  markProtected,
  reportProtection,
} from './files/protected-mode.ts';
export type { Served } from './files/protected-mode.ts';
export { dataFiles, folderPrefixes } from './layout.ts';
export { IncarnationRepair } from './repair/incarnation-repair.ts';
export { openData } from './open-data.ts';
export type { NodeData } from './open-data.ts';
export { RebuiltMark } from './rebuilding/rebuilt-mark.ts';
export type { FetchSpare } from './repair/replace-damaged.ts';
export type { SpareCheckpoint, WantedCheckpoint } from './repair/spare-checkpoint.ts';
export {
  checkShardCount,
  foundingFile,
  openMachineFile,
  readMachineFile,
  writeMachineFile,
} from './shards/machine-file.ts';
export type { MachineFile } from './shards/machine-file.ts';
export { memberDirectory, storedMemberIds } from './shards/member-directory.ts';
