import { constants } from 'node:zlib';
import { messageOf } from '@kiwi/kernel';
import type { Entry, LogIndex } from '@kiwi/raft-core';
import * as v from 'valibot';
import { gzipInThreadPool } from '../backup-target.ts';
import { damagedError } from '../errors.ts';
import { encodeObject, parseOwn } from './claim.ts';
import { commandTerm, historyPoint, pointOf, recordedDigest } from './history.ts';
import type { CommandTerm, HistoryPoint, RecordedDigest } from './history.ts';
import { logPath } from './names.ts';
import type { StoredLogPiece } from './names.ts';

/**
 * The limit for an unpacked piece. Pieces have a few MiB, and more only for a single huge entry.
 */
const pieceBytesMax = 1024 * 1024 * 1024;
/** Length of the data, index, term. */
const headBytes = 4 + 8 + 8;
const newline = 0x0a;

/** What ties a piece to one history. Pieces of Kiwi 1.3 have none of it. */
export interface PieceHistory {
  /** The last command before the piece, if its writer knew it. */
  readonly previous: HistoryPoint | null;
  /** The terms of its commands. */
  readonly lineage: readonly CommandTerm[];
  /** That of its last command. */
  readonly digest: RecordedDigest | null;
}

const pieceHistory = v.object({
  previous: v.nullish(historyPoint, null),
  lineage: v.optional(v.array(commandTerm), []),
  digest: v.nullish(recordedDigest, null),
});

export interface PieceContent extends PieceHistory {
  readonly entries: readonly Entry[];
  /** The last command up to its end, if that is known. */
  readonly last: HistoryPoint | null;
}

/** The last command up to an index in a piece. */
export function lastPointIn(
  { entries, lineage, previous }: PieceHistory & Pick<PieceContent, 'entries'>,
  upTo: LogIndex = Infinity,
): HistoryPoint | null {
  const last = entries.findLast(({ index, kind }) => kind === 'command' && index <= upTo);
  return last === undefined ? previous : pointOf(lineage, last);
}

/**
 * The committed entries of a range, compressed. gzip adds a checksum. The first line says whose
 * entries these are; behind it, each entry has its length, index, term and data. Only entries with
 * commands are kept.
 */
export async function encodeLogPiece(
  clusterId: string,
  { firstIndex, lastIndex }: StoredLogPiece,
  entries: readonly Entry[],
  { compress } = gzipInThreadPool,
  history?: PieceHistory,
): Promise<Buffer> {
  const commands = entries.filter(({ kind }) => kind === 'command');
  const about = { clusterId, firstIndex, lastIndex, entries: commands.length, ...history };
  const parts: Uint8Array[] = [encodeObject(about)];
  for (const { index, term, data } of commands) {
    const head = Buffer.allocUnsafe(headBytes);
    head.writeUInt32BE(data.length, 0);
    head.writeDoubleBE(index, 4);
    head.writeDoubleBE(term, 12);
    parts.push(head, data);
  }
  // The fastest level: it saves nearly as much and takes a third of the time.
  const whole = Buffer.concat(parts);
  // Each chunk of output waits for a turn of the event loop, and a busy node has few.
  const chunkSize = Math.min(whole.length + constants.Z_DEFAULT_CHUNK, 1024 * 1024);
  return compress(whole, { level: constants.Z_BEST_SPEED, chunkSize });
}

/** @throws StorageError `KIWI_BACKUP_DAMAGED` */
export async function decodeLogPiece(
  clusterId: string,
  piece: StoredLogPiece,
  stored: Buffer,
  { decompress } = gzipInThreadPool,
): Promise<PieceContent> {
  const path = logPath(piece);
  const bytes = await decompress(stored, { maxOutputLength: pieceBytesMax }).catch(
    (error: unknown) => {
      throw damagedError(path, `is damaged: ${messageOf(error)}`, error);
    },
  );
  const lineEnd = bytes.indexOf(newline);
  const about = parseOwn(path, bytes.subarray(0, Math.max(0, lineEnd)), clusterId);
  if (about['firstIndex'] !== piece.firstIndex || about['lastIndex'] !== piece.lastIndex) {
    throw damagedError(path, 'has the name of another one');
  }
  const entries: Entry[] = [];
  let at = lineEnd + 1;
  while (at + headBytes <= bytes.length) {
    const begin = at + headBytes;
    const end = begin + bytes.readUInt32BE(at);
    const index = bytes.readDoubleBE(at + 4);
    const term = bytes.readDoubleBE(at + 12);
    entries.push({ index, term, kind: 'command', data: bytes.subarray(begin, end) });
    at = end;
  }
  const history = v.safeParse(pieceHistory, about);
  if (at !== bytes.length || entries.length !== about['entries'] || !history.success) {
    throw damagedError(path, 'is incomplete');
  }
  const content = { ...history.output, entries };
  return { ...content, last: lastPointIn(content) };
}

/**
 * The pieces that follow one another without a gap from an index on. Pieces may overlap, because a
 * new leader continues before the last piece of the old one is complete.
 *
 * @param pieces ordered by their first index
 */
export function chainFrom(
  pieces: readonly StoredLogPiece[],
  firstIndex: LogIndex,
): readonly StoredLogPiece[] {
  const chain: StoredLogPiece[] = [];
  let next = firstIndex;
  /** Of the pieces that hold the next entry, the one that reaches furthest. */
  let best: StoredLogPiece | null = null;
  for (const piece of pieces) {
    if (piece.firstIndex > next && best !== null) {
      chain.push(best);
      next = best.lastIndex + 1;
      best = null;
    }
    if (piece.firstIndex > next) break;
    if (piece.lastIndex >= next && piece.lastIndex > (best?.lastIndex ?? 0)) best = piece;
  }
  if (best !== null) chain.push(best);
  return chain;
}
