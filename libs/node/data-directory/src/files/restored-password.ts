import { join } from 'node:path';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/**
 * Records that restored data have had no `requirepass`. That of their first start then counts as an
 * edit, and replaces the passwords of the backup, which may have been revoked since.
 */
export function awaitNewPassword(directory: string, disk: Disk): Promise<void> {
  return disk.replaceFile(join(directory, dataFiles.configuredPassword), '');
}
