export { exportData } from './export/export-data.ts';
export type { ExportOptions, ExportResult } from './export/export-data.ts';
export { FullSyncFiles } from './full-sync-files.ts';
export { importData, IncompleteImportError } from './import/import-data.ts';
export type { ImportOptions, ImportProgress } from './import/import-data.ts';
export type { ImportSummary } from './import/import-summary.ts';
