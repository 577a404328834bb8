import * as v from 'valibot';
import type { BackupTarget } from '../backup-target.ts';
import { damagedError } from '../errors.ts';
import { encodeObject, parseOwn } from './claim.ts';
import { checkpointPath } from './names.ts';
import type { StoredCheckpoint } from './names.ts';

/** A file of a checkpoint, stored in pieces. */
export interface RecordedFile {
  readonly name: string;
  readonly bytes: number;
  /** The SHA-256 of each piece in hexadecimal, which is also its name. */
  readonly pieces: readonly string[];
}

/** What a checkpoint consists of. */
export interface CheckpointRecord {
  readonly clusterId: string;
  readonly files: readonly RecordedFile[];
  /** The last few checkpoints before it. Those of Kiwi 1.3 do not name them. */
  readonly earlier?: readonly StoredCheckpoint[];
}

const storedCheckpoints = v.array(
  v.object({ index: v.number(), term: v.number(), timeMs: v.number() }),
);

export const encodeCheckpointRecord: (record: CheckpointRecord) => Buffer = encodeObject;

/** @throws StorageError `KIWI_BACKUP_DAMAGED` */
function decodeCheckpointRecord(
  clusterId: string,
  checkpoint: StoredCheckpoint,
  bytes: Buffer,
): CheckpointRecord {
  const path = checkpointPath(checkpoint);
  const { files, earlier } = parseOwn(path, bytes, clusterId);
  if (!Array.isArray(files) || !files.every(isFile)) throw damagedError(path, 'names no files');
  return v.is(storedCheckpoints, earlier) ? { clusterId, files, earlier } : { clusterId, files };
}

/** Null when the record is gone. @throws StorageError `KIWI_BACKUP_DAMAGED` */
export async function readCheckpointRecord(
  target: BackupTarget,
  clusterId: string,
  checkpoint: StoredCheckpoint,
): Promise<CheckpointRecord | null> {
  const bytes = await target.read(checkpointPath(checkpoint));
  return bytes && decodeCheckpointRecord(clusterId, checkpoint, bytes);
}

export function piecesOf({ files }: CheckpointRecord): string[] {
  return files.flatMap(({ pieces }) => pieces);
}

function isFile(value: unknown): value is RecordedFile {
  if (typeof value !== 'object' || value === null) return false;
  const { name, bytes, pieces } = value as Readonly<Record<string, unknown>>;
  return (
    // The name becomes part of a path.
    typeof name === 'string' &&
    /^[\w-][\w.-]*$/.test(name) &&
    Number.isSafeInteger(bytes) &&
    Array.isArray(pieces) &&
    pieces.every((piece) => typeof piece === 'string' && /^[0-9a-f]{64}$/.test(piece))
  );
}
