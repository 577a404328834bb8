import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { replaceFile } from '@kiwi/kernel/files';
import type { HardState, LogIndex, Term } from '@kiwi/raft-core';
import { damagedError } from './storage-errors.ts';

/** How far a log extends. */
export interface LogPosition {
  readonly hardState: HardState;
  readonly lastIndex: LogIndex;
  /** Term of the last entry, or of the compaction point; 0 for an empty log. */
  readonly lastTerm: Term;
}

/**
 * A file outside of LevelDB that records how far the log extends. LevelDB silently drops a damaged
 * or missing end of its own files, because after a crash, an unacknowledged write looks the same.
 * Only an external record can show that acknowledged data is missing.
 */
export interface LogMark extends LogPosition {
  /**
   * True: `close` wrote it, and nothing was written since. False: the log extends at least this
   * far.
   */
  readonly isClosed: boolean;
}

const fileName = 'log.mark';
const version = 1;

/**
 * Null when there is no mark, as in a new directory or one of an earlier release.
 *
 * @throws StorageError `KIWI_LOG_CORRUPT`
 */
export async function readMark(
  directory: string,
  files: WholeFiles = nodeWholeFiles,
): Promise<LogMark | null> {
  let text: string;
  try {
    text = (await files.readFile(join(directory, fileName))).toString('latin1');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  }
  const [line = '', checksum = ''] = text.split('\n');
  if (checksum !== checksumOf(line)) {
    throw damagedError(directory, `the file ${fileName} does not match its checksum`);
  }
  return (JSON.parse(line) as { readonly mark: LogMark }).mark;
}

/** Durable when it resolves. A crash leaves either the old or the new mark. */
export async function writeMark(
  directory: string,
  mark: LogMark,
  files: WholeFiles = nodeWholeFiles,
): Promise<void> {
  const line = JSON.stringify({ version, mark });
  const content = Buffer.from(`${line}\n${checksumOf(line)}\n`, 'latin1');
  await files.replaceFile(join(directory, fileName), content);
}

/**
 * Compares the log with its mark.
 *
 * @throws StorageError `KIWI_LOG_CORRUPT` when acknowledged writes are missing
 */
export function checkAgainstMark(directory: string, mark: LogMark, found: LogPosition): void {
  const isComplete = mark.isClosed ? isSame(mark, found) : hasReached(mark, found);
  if (isComplete) return;
  const when = mark.isClosed ? 'when it was closed' : 'when it was last noted';
  throw damagedError(
    directory,
    `its end is missing. It holds ${textOf(found)}, but it held ${textOf(mark)} ${when} (file ${fileName})`,
  );
}

function isSame(mark: LogMark, found: LogPosition): boolean {
  return textOf(mark) === textOf(found);
}

/** Uncommitted entries do not count here, because they may have been truncated. */
function hasReached(mark: LogMark, found: LogPosition): boolean {
  const { term, commitIndex } = found.hardState;
  if (term < mark.hardState.term || commitIndex < mark.hardState.commitIndex) return false;
  return found.lastIndex >= Math.min(mark.lastIndex, mark.hardState.commitIndex);
}

function textOf({ hardState, lastIndex, lastTerm }: LogPosition): string {
  const { term, votedFor, commitIndex } = hardState;
  const vote = votedFor === null ? 'no vote' : `a vote for ${votedFor}`;
  return (
    `entries up to ${lastIndex} of term ${lastTerm}, committed up to ${commitIndex}, ` +
    `in term ${term} with ${vote}`
  );
}

function checksumOf(line: string): string {
  return crc32(line).toString(16);
}

/** Small files that are read and written in one piece. */
export interface WholeFiles {
  /** Fails with `ENOENT` when the file does not exist. */
  readFile(path: string): Promise<Buffer>;
  /** Durable when it resolves. A crash leaves either the old or the new content. */
  replaceFile(path: string, content: Uint8Array): Promise<void>;
}

const nodeWholeFiles: WholeFiles = { readFile: (path) => readFile(path), replaceFile };
