import { createCipheriv, createDecipheriv } from 'node:crypto';
import type { Randomness } from '@kiwi/kernel';
import { BackupKeys } from '../backup-keys.ts';
import type { KeyUse } from '../backup-keys.ts';
import { derivedTarget } from '../backup-target.ts';
import type { BackupTarget } from '../backup-target.ts';
import { damagedError, keyError } from '../errors.ts';
import { encryptionMark, isEncrypted } from '../format/claim.ts';

/** A file has the mark, the id of a key, a salt, the ciphertext and a tag. */
const saltAt = encryptionMark.length + 8;
const headerBytes = saltAt + 32;
const tagBytes = 16;
/** Each file has a key of its own, so two leaders that write at once need no shared counter. */
const nonce = Buffer.alloc(12);

/**
 * Encrypts every file with AES-256-GCM. The path is authenticated too, so no file can pass for
 * another one, or for that of another shard. The content names its cluster.
 *
 * @param keyFile with an empty path, the target stays as it is
 * @throws ConfigError `KIWI_BACKUP_INVALID`
 */
export async function withEncryption(
  target: BackupTarget,
  keyFile: string,
  { disk, random }: { disk: Parameters<typeof BackupKeys.open>[1]; random: Randomness },
  use: KeyUse = 'encrypt',
): Promise<BackupTarget> {
  if (keyFile === '') return target;
  const keys = await BackupKeys.open(keyFile, disk, use);
  return {
    ...derivedTarget(target),
    keys,
    write(path, bytes, mode) {
      const key = keys.current;
      const salt = random.bytes(headerBytes - saltAt);
      const cipher = createCipheriv('aes-256-gcm', key.derive('files', salt), nonce);
      cipher.setAAD(Buffer.from(path));
      const header = [encryptionMark, Buffer.from(key.id, 'hex'), salt];
      const parts = [...header, cipher.update(bytes), cipher.final(), cipher.getAuthTag()];
      return target.write(path, Buffer.concat(parts), mode);
    },
    async read(path) {
      const stored = await target.read(path);
      return stored && decrypt(path, stored, keys);
    },
  };
}

function decrypt(path: string, stored: Buffer, keys: BackupKeys): Buffer {
  if (!isEncrypted(stored))
    throw keyError(path, 'is not encrypted. A key needs a target that was empty at first');
  if (stored.length < headerBytes + tagBytes) throw damagedError(path, 'is truncated');
  const id = stored.toString('hex', encryptionMark.length, saltAt);
  const key = keys.all.find((one) => one.id === id);
  if (key === undefined) throw keyError(path, `needs the key ${id}, which ${keys.file} lacks`);
  const fileKey = key.derive('files', stored.subarray(saltAt, headerBytes));
  const decipher = createDecipheriv('aes-256-gcm', fileKey, nonce);
  decipher.setAAD(Buffer.from(path)).setAuthTag(stored.subarray(-tagBytes));
  const bytes = decipher.update(stored.subarray(headerBytes, -tagBytes));
  try {
    decipher.final();
  } catch (cause) {
    throw damagedError(path, 'was changed, truncated or replaced by another', cause);
  }
  return bytes;
}
