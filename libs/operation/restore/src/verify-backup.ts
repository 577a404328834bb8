import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { randomUuid } from '@kiwi/kernel';
import { restoreBackup } from './restore-backup.ts';
import type { RestoreOptions, RestoreResult } from './restore-backup.ts';
import { realRestoreWorld } from './restore-world.ts';

export interface VerifyOptions extends Omit<RestoreOptions, 'directory' | 'takeover'> {
  /** The result is built in a new folder of it. The default is that for temporary files. */
  readonly directory?: string | undefined;
  /** Ends the check at its next progress, and removes that folder. */
  readonly signal?: AbortSignal;
}

/** Restores a backup, and deletes the result. Only with `orEarlier` can it have `defects`. */
export async function verifyBackup(options: VerifyOptions): Promise<RestoreResult> {
  const { world = realRestoreWorld, directory: parent = tmpdir() } = options;
  const directory = join(resolve(parent), `kiwi-verify-${randomUuid(world.random)}`);
  const onProgress = (text: string): void => {
    options.signal?.throwIfAborted();
    options.onProgress?.(text);
  };
  try {
    return await restoreBackup({ ...options, directory, onProgress });
  } finally {
    await world.disk.removeAll(directory);
  }
}
