import { withEncryption } from '@kiwi/backup';
import type { BackupTarget } from '@kiwi/backup';
import type { Disk } from '@kiwi/data-directory';
import { realRandomness } from '@kiwi/kernel';
import { encryption } from '../plan/plan.ts';
import type { Settings } from '../plan/plan.ts';

const keyFile = keyFileOf(encryption);
const former = '0a'.repeat(32);
const next = '0b'.repeat(32);
/** The content of a machine's key file before and after a rotation. */
export const keys = { former, rotated: `${next}\n${former}` };

export function keyFileOf(settings: Settings): string {
  return String(settings['backup-key-file'] ?? '');
}

/** Mounts a key file, which no fault of the disk reaches. */
export function withKeyFile<D extends Disk>(disk: D, content: () => string): D {
  const readFile = disk.readFile.bind(disk);
  return Object.assign(disk, {
    readFile: async (path: string) => (path === keyFile ? Buffer.from(content()) : readFile(path)),
  });
}

/** The target as a reader with all keys sees it. */
export function decrypted(target: BackupTarget, settings: Settings): Promise<BackupTarget> {
  const disk = { readFile: async () => Buffer.from(keys.rotated) };
  return withEncryption(target, keyFileOf(settings), { disk, random: realRandomness });
}
