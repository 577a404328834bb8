import { StorageError } from '@kiwi/kernel';
import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget, ListedFile } from '../backup-target.ts';
import { answerFiles, pagesBackwards } from '../format/listing.ts';
import { decodeLogPiece } from '../format/log-piece.ts';
import type { PieceContent } from '../format/log-piece.ts';
import {
  checkpointFolder,
  checkpointsIn,
  indexOfName,
  logFolder,
  logPath,
  logPiecesIn,
} from '../format/names.ts';
import type { StoredCheckpoint, StoredLogPiece } from '../format/names.ts';
import type { StoredProgress } from '../format/progress.ts';
import { overlapMax } from '../format/stored-log.ts';
import type { BackupSource } from './backup-source.ts';
import type { StoredEnd } from './log-copier.ts';

/** The last files of a backup. */
export interface LastFiles {
  readonly checkpoints: readonly StoredCheckpoint[];
  readonly pieces: readonly StoredLogPiece[];
  readonly end: StoredEnd;
}

/** Finds where a new session continues. The progress covers for a listing that ends early. */
export async function findLastFiles(
  source: BackupSource,
  target: BackupTarget,
  progress: StoredProgress | null,
): Promise<LastFiles> {
  const near = source.appliedIndex;
  const checkpoints = await lastOf(target, checkpointFolder, near, checkpointsIn);
  if (progress?.checkpoint !== undefined) checkpoints.push(progress.checkpoint);
  const pieces = await lastOf(target, logFolder, near, logPiecesIn);
  const removedIndex = indexOfName(progress?.removed?.[logFolder] ?? '') ?? 0;
  const listed = pieces.toSorted((a, b) => a.lastIndex - b.lastIndex).at(-1) ?? null;
  const named = progress?.piece;
  if (named !== undefined && named.lastIndex > (listed?.lastIndex ?? 0)) {
    pieces.push(named);
    const content = await contentOf(source, target, named);
    if (content !== null)
      return { checkpoints, pieces, end: { piece: named, last: content.last, removedIndex } };
  }
  const content = listed && (await contentOf(source, target, listed));
  return { checkpoints, pieces, end: { piece: listed, last: content?.last ?? null, removedIndex } };
}

/** Null for a piece that is lost or archived, which must not stop the backup. */
async function contentOf(
  { clusterId }: BackupSource,
  target: BackupTarget,
  piece: StoredLogPiece,
): Promise<PieceContent | null> {
  try {
    const bytes = await target.read(logPath(piece));
    return bytes && (await decodeLogPiece(clusterId, piece, bytes, target.gzip));
  } catch (error) {
    if (error instanceof StorageError) return null;
    throw error;
  }
}

/** The last files of a folder. */
async function lastOf<T>(
  target: BackupTarget,
  folder: string,
  near: LogIndex,
  parse: (page: readonly ListedFile[]) => T[],
): Promise<T[]> {
  const found: T[] = [];
  for await (const page of pagesBackwards(target, folder, { near, limit: answerFiles })) {
    if (found.unshift(...parse(page)) >= overlapMax) break;
  }
  return found;
}
