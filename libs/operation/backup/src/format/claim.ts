import { crc32 } from 'node:zlib';
import * as v from 'valibot';
import type { BackupTarget } from '../backup-target.ts';
import { damagedError, foreignError, keyError } from '../errors.ts';
import { pageFiles, pagesBackwards } from './listing.ts';
import { checkpointFolder, checkpointPath, checkpointsIn, claimPath } from './names.ts';

/** The version of all files of a backup. */
const formatVersion = 1;
/** Each encrypted file begins with it. It is no JSON, so Kiwi 1.2 refuses such a target too. */
export const encryptionMark = Buffer.from('KIWIENC1');

export const isEncrypted = (bytes: Buffer) => bytes.subarray(0, 8).equals(encryptionMark);

/** Whose backup this is. */
export interface BackupClaim {
  readonly clusterId: string;
  /** The release of Kiwi that began the backup. */
  readonly release: string;
}

const storedClaim = v.object({ clusterId: v.string(), release: v.string() });

/** Null when there is no backup. @throws StorageError `KIWI_BACKUP_DAMAGED` */
export async function readClaim(target: BackupTarget): Promise<BackupClaim | null> {
  const bytes = await target.read(claimPath);
  if (bytes === null) return null;
  const fields = parseObject(claimPath, bytes);
  const { success, output: claim } = v.safeParse(storedClaim, fields);
  if (!success) throw damagedError(claimPath, 'does not say whose backup this is');
  checkFormat(claimPath, fields['format'], claim.release);
  return claim;
}

/**
 * The id of the cluster whose backup this is, or null. The checkpoints tell it too, in case the
 * claim was removed.
 */
export async function readOwner(target: BackupTarget): Promise<string | null> {
  return (await readClaim(target))?.clusterId ?? ownerOfCheckpoints(target);
}

async function ownerOfCheckpoints(target: BackupTarget): Promise<string | null> {
  const range = { near: 0, limit: pageFiles };
  for await (const page of pagesBackwards(target, checkpointFolder, range)) {
    const newest = checkpointsIn(page.filter(({ isArchived }) => !isArchived)).at(-1);
    if (newest === undefined) continue;
    const path = checkpointPath(newest);
    const bytes = await target.read(path);
    const clusterId = bytes && parseObject(path, bytes)['clusterId'];
    return typeof clusterId === 'string' ? clusterId : null;
  }
  return null;
}

/**
 * Claims an empty place for a cluster, or renews its claim. A store that removes or archives files
 * by age therefore spares the claim.
 *
 * @throws StorageError `KIWI_BACKUP_FOREIGN` when it belongs to another one
 */
export async function claimTarget(target: BackupTarget, claim: BackupClaim): Promise<void> {
  const stored = await readClaim(target);
  const before = stored?.clusterId ?? (await ownerOfCheckpoints(target)) ?? claim.clusterId;
  checkOwner(target, before, claim);
  await target.write(
    claimPath,
    encodeObject(stored ?? claim),
    stored === null ? 'unless-present' : 'replace',
  );
  // Another cluster may have claimed the place at the same time.
  checkOwner(target, (await readClaim(target))?.clusterId ?? '(unknown)', claim);
}

function checkOwner(target: BackupTarget, owner: string, { clusterId }: BackupClaim): void {
  if (owner === clusterId) return;
  throw foreignError(
    target.name,
    `holds the backup of the cluster ${owner}, and this is the cluster ${clusterId}`,
  );
}

/** @throws StorageError `KIWI_BACKUP_DAMAGED` */
export function parseObject(path: string, bytes: Buffer): Readonly<Record<string, unknown>> {
  if (isEncrypted(bytes)) throw keyError(path, 'is encrypted: set backup.key_file or --key-file');
  const text = bytes.toString();
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw damagedError(path, 'is not JSON', error);
  }
  if (typeof value !== 'object' || value === null) throw damagedError(path, 'is not an object');
  // Files of Kiwi 1.3 have no checksum.
  if ('crc32' in value && value.crc32 !== crc32(text.slice(0, text.lastIndexOf(',"crc32":'))))
    throw damagedError(path, 'does not match its checksum');
  return value as Record<string, unknown>;
}

export function checkFormat(path: string, format: unknown, release = '(unknown)'): void {
  if (format === formatVersion) return;
  throw damagedError(
    path,
    `has the format ${String(format)}, which this release cannot read; Kiwi ${release} wrote it`,
  );
}

/** Reads a file of this cluster's backup. @throws StorageError `KIWI_BACKUP_DAMAGED` */
export function parseOwn(path: string, bytes: Buffer, clusterId: string): Record<string, unknown> {
  const fields = parseObject(path, bytes);
  checkFormat(path, fields['format']);
  if (fields['clusterId'] !== clusterId) throw damagedError(path, 'belongs to another cluster');
  return fields;
}

/** A line of JSON that names the format first, and ends with a checksum of the rest. */
export function encodeObject(fields: object): Buffer {
  const text = JSON.stringify({ format: formatVersion, ...fields }).slice(0, -1);
  return Buffer.from(`${text},"crc32":${crc32(text)}}\n`);
}
