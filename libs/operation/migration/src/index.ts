export { exportData } from './export/export-data.ts';
export { FullSyncFiles } from './full-sync-files.ts';
export { importData, IncompleteImportError } from './import/import-data.ts';
export type { ImportProgress } from './import/import-data.ts';
export { indexCommands } from './export/index-commands.ts';
