import type { LogIndex, Term } from '@kiwi/raft-core';
import type { ListedFile } from '../backup-target.ts';

/**
 * The files of a backup. Their names say what they hold, so a list of names is enough to plan a
 * restore.
 *
 *     kiwi-backup.json                       whose backup this is
 *     progress.json                          up to which moment it is complete, and who writes it
 *     checkpoints/<index>-<term>-<time>.json a checkpoint: its files, as lists of pieces
 *     data/<sha256>                          a piece of a checkpoint's files
 *     log/<first>-<last>-<term>-<time>.gz    committed entries
 */
export const claimPath = 'kiwi-backup.json';
export const progressPath = 'progress.json';
export const checkpointFolder = 'checkpoints';
export const dataFolder = 'data';
export const logFolder = 'log';
export const keyFolder = 'keys';
export const shardCountPath = 'backup-shards.json';

/** Whether a name at the top of a directory belongs to a backup, and to no data directory. */
export function isNameInBackup(name: string): boolean {
  const names = [claimPath, progressPath, shardCountPath, checkpointFolder, keyFolder];
  return names.includes(name) || /^(?:log|checkpoints|data)\.d$/.test(name);
}

/** A checkpoint in the backup. */
export interface StoredCheckpoint {
  readonly index: LogIndex;
  readonly term: Term;
  /** The log's clock at the checkpoint, in Unix ms. */
  readonly timeMs: number;
}

/** Consecutive log entries in the backup. */
export interface StoredLogPiece {
  readonly firstIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The term of the last entry. */
  readonly term: Term;
  /** The log's clock at the last entry, in Unix ms. */
  readonly timeMs: number;
}

export function checkpointName({ index, term, timeMs }: StoredCheckpoint): string {
  return `${joined(index, term, timeMs)}.json`;
}

export function checkpointPath(checkpoint: StoredCheckpoint): string {
  return `${checkpointFolder}/${checkpointName(checkpoint)}`;
}

export function logName({ firstIndex, lastIndex, term, timeMs }: StoredLogPiece): string {
  return `${joined(firstIndex, lastIndex, term, timeMs)}.gz`;
}

export function logPath(piece: StoredLogPiece): string {
  return `${logFolder}/${logName(piece)}`;
}

export function dataPath(sha256: string): string {
  return `${dataFolder}/${sha256}`;
}

/** Null for a foreign file, which is left alone. */
export function parseCheckpointName(name: string): StoredCheckpoint | null {
  const [index, term, timeMs] = numbersOf(name, /^(\d{15})-(\d{15})-(\d{15})\.json$/);
  if (index === undefined || term === undefined || timeMs === undefined) return null;
  return { index, term, timeMs };
}

/** Null for a foreign file, which is left alone. */
function parseLogName(name: string): StoredLogPiece | null {
  const numbers = numbersOf(name, /^(\d{15})-(\d{15})-(\d{15})-(\d{15})\.gz$/);
  const [firstIndex, lastIndex, term, timeMs] = numbers;
  if (firstIndex === undefined || lastIndex === undefined) return null;
  if (term === undefined || timeMs === undefined) return null;
  return { firstIndex, lastIndex, term, timeMs };
}

/** With leading zeros, so that names sort like numbers. */
function joined(...numbers: readonly number[]): string {
  return numbers.map((number) => String(Math.floor(number)).padStart(15, '0')).join('-');
}

function numbersOf(name: string, pattern: RegExp): readonly number[] {
  return (pattern.exec(name) ?? []).slice(1).map(Number);
}

/** It sorts just before the names that begin with this index. */
export function namePrefix(index: LogIndex): string {
  return joined(Math.min(Math.max(0, index), 1e15 - 1));
}

/** The index with which a name begins. Null for a foreign file. */
export function indexOfName(name: string): LogIndex | null {
  return numbersOf(name, /^(\d{15})/)[0] ?? null;
}

export function checkpointsIn(page: readonly ListedFile[]): StoredCheckpoint[] {
  return page.map(({ name }) => parseCheckpointName(name)).filter((found) => found !== null);
}

export function logPiecesIn(page: readonly ListedFile[]): StoredLogPiece[] {
  return page.map(({ name }) => parseLogName(name)).filter((found) => found !== null);
}
