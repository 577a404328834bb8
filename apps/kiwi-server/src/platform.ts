import { StorageError } from '@kiwi/kernel';

/**
 * Rejects a system on which acknowledged writes could be lost. After a file is created or renamed,
 * its directory must be synced, and Windows does not support that.
 */
export function checkPlatform(platform: NodeJS.Platform): void {
  if (platform !== 'win32') return;
  throw new StorageError(
    'KIWI_PLATFORM_UNSUPPORTED',
    'Kiwi keeps no data on Windows, where it cannot make sure that files survive a power failure. ' +
      'Run it in WSL 2 or in a Linux container. The commands that ask a running node work here, ' +
      'and so does startKiwi() without a dataDirectory.',
  );
}
