export { copyCheckpoint, removeCopies } from './checkpoint-copy.ts';
export { isCheckpointDamage, isDamage } from './damage.ts';
export { createPrivate, ensurePrivate, exists, readText } from './disk/disk.ts';
export type { Disk, DiskSpace, LogOptions, NodeLog } from './disk/disk.ts';
export { memoryDisk } from './disk/memory-disk.ts';
export { realDisk } from './disk/real-disk.ts';
export { noteHeldUpgrade } from './files/held-upgrade.ts';
export { BacklogFile, ClusterIdFile, keepFirstMembers, LastAddress } from './files/node-files.ts';
export { markNewDirectory, protectAfterRollback } from './files/marks.ts';
export { readOlderPeers, writeOlderPeers } from './files/older-peers-file.ts';
export type { OlderPeersState } from './files/older-peers-file.ts';
export { awaitNewPassword } from './files/restored-password.ts';
export { Founding } from './files/founding.ts';
export { dataFiles, folderPrefixes } from './layout.ts';
export { incarnationRepair } from './repair/incarnation-repair.ts';
export { lockData } from './lock-data.ts';
export type { DirectoryLock } from '@kiwi/log-storage';
export { storedClusterId } from './settling/found-data.ts';
export { isAppendOnlyPart, isUsualPartsFolder, redisFilesIn } from './settling/redis-files.ts';
export type { RedisFiles } from './settling/redis-files.ts';
export { settleData } from './settling/settle-data.ts';
export { openData } from './open-data.ts';
export type { DirectoryOrigin, NodeData } from './open-data.ts';
export type { SpaceReserve } from './space-reserve.ts';
export { RebuiltMark } from './rebuilding/rebuilding.ts';
export { DamageNote } from './repair/replace-damaged.ts';
export type { FetchSpare, RebuildFacts } from './repair/replace-damaged.ts';
export type { SpareCheckpoint, WantedCheckpoint } from './repair/spare-checkpoint.ts';
export {
  foundingFile,
  withMap,
  readMachineFile,
  writeMachineFile,
  memberDirectory,
  storedMemberIds,
} from './shards/machine-file.ts';
export { hasShards, joiningFile, openMachine, openWithoutShards } from './shards/open-machine.ts';
export type { MachineFile } from './shards/machine-file.ts';
export { FootprintFile } from './shards/footprint-file.ts';
export { checkMoreProcesses } from './shards/more-processes.ts';
export { deleteFormerMembers } from './shards/former-members.ts';
export { isSuccessor, markSuperseded, successorId } from './files/superseded.ts';
