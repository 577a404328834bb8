export { nodeBackup } from './backup/node-backup.ts';
export type { FoundCommand } from './find-commands.ts';
export { planRestore } from './plan-restore.ts';
export type { ShardPlan } from './plan-restore.ts';
export { restoreBackup } from './restore-backup.ts';
export type { RestoreOptions, RestoreResult } from './restore-backup.ts';
export { formatTime, restorePointOf } from './restore-point.ts';
export type { Takeover } from './takeover.ts';
export { verifyBackup } from './verify-backup.ts';
