import { piecesBetween } from '@kiwi/backup';
import type { StoredLogPiece } from '@kiwi/backup';
import type { LogIndex } from '@kiwi/raft-core';
import { clockLeadMaxMs, entryTimeMs } from '@kiwi/state-machine';
import type { RestoreSource } from './restore-source.ts';

/** What the leader's clock showed at an entry. It may show less at a later one. */
export interface Reading {
  readonly index: LogIndex;
  readonly timeMs: number;
}

/** Two neighbouring readings between which the clock passed a time. */
export interface Passage {
  readonly before: Reading;
  /** It is null at the end of the backup. */
  readonly after: Reading | null;
}

export interface Passages {
  /** They are sorted from the earliest to the latest. There is at least one. */
  readonly found: readonly Passage[];
  /** Whether a wrong clock hides where the time is. Otherwise there is only one passage. */
  readonly isUncertain: boolean;
}

/** Precedes the first reading of every backup. */
const beginning: Reading = { index: -1, timeMs: -Infinity };

/** The last entry of a backup, and the last time up to which it is known to have all writes. */
export async function endOf(source: RestoreSource): Promise<Reading> {
  const last = outlineOf(source, await lastPiecesOf(source)).at(-1)?.reading ?? beginning;
  const { progress } = source;
  // Progress that the log has overtaken may be from a clock that was set back since.
  if (progress === null || progress.index < last.index) return last;
  return { index: progress.index, timeMs: Math.max(progress.timeMs, last.timeMs) };
}

/**
 * Finds where a time is in the log. A clock that was set back passes some times twice. If it was
 * wrong for a while, it jumped over one of the two passages, and the other one is the true one.
 */
export async function passagesOf(source: RestoreSource, timeMs: number): Promise<Passages> {
  const readings = await readingsAround(source, timeMs);
  const passages: Passage[] = [];
  let before = beginning;
  let highestMs = -Infinity;
  let setBackMs = 0;
  let isEarlier = true;
  for (const reading of readings) {
    if (isEarlier && reading.timeMs > timeMs) {
      passages.push({ before, after: reading });
      isEarlier = false;
      highestMs = reading.timeMs;
    } else if (!isEarlier && reading.timeMs <= timeMs && isSetBack(highestMs, reading)) {
      isEarlier = true;
      setBackMs = Math.max(setBackMs, before.timeMs - reading.timeMs);
    }
    highestMs = Math.max(highestMs, reading.timeMs);
    before = reading;
  }
  if (isEarlier) passages.push({ before, after: null });

  const isJump = (one: Passage) => one.after && one.after.timeMs - one.before.timeMs >= setBackMs;
  const steady = passages.length === 1 ? passages : passages.filter((one) => !isJump(one));
  const [only] = steady;
  if (only === undefined || steady.length > 1) return { found: passages, isUncertain: true };
  return { found: [only], isUncertain: isWhileAhead(only, readings, timeMs) };
}

/** Whether the clock jumped over a time and came back behind it, so that no entry tells it. */
function isWhileAhead({ before, after }: Passage, readings: readonly Reading[], timeMs: number) {
  if (after === null || before.timeMs === timeMs) return false;
  return readings.some(
    (later) => later.index > after.index && later.timeMs > timeMs && isSetBack(after.timeMs, later),
  );
}

/** The clocks of healthy leaders differ a little. */
function isSetBack(fromMs: number, to: Reading): boolean {
  return to.timeMs < fromMs - clockLeadMaxMs;
}

/** A reading for each piece, and for each entry where the clock passed a time or went back. */
async function readingsAround(source: RestoreSource, timeMs: number): Promise<Reading[]> {
  const readings: Reading[] = [];
  const log = [...(await piecesAround(source, timeMs)), ...(await lastPiecesOf(source))];
  for (const { reading, piece } of outlineOf(source, log)) {
    const last = readings.at(-1) ?? beginning;
    if (reading.index <= last.index) continue;
    const isPassed = last.timeMs <= timeMs !== reading.timeMs <= timeMs;
    const isNear = Math.abs(reading.timeMs - timeMs) <= clockLeadMaxMs;
    // A piece without commands may be named with a time from before the gap that it follows.
    const isStale = (piece?.firstIndex ?? 0) > last.index + 1 && reading.timeMs <= last.timeMs;
    if (piece === null || !(isPassed || isNear || isStale || isSetBack(last.timeMs, reading))) {
      readings.push(reading);
      continue;
    }
    let newest = last;
    for (const { index, data } of await source.entriesOf(piece)) {
      if (index > last.index) readings.push((newest = { index, timeMs: entryTimeMs(data) }));
    }
    // Raft's own entries have the time of the entry before them, which a gap hides.
    if (newest.index < reading.index && newest.index >= piece.firstIndex - 1) {
      readings.push({ index: reading.index, timeMs: newest.timeMs });
    }
  }
  return readings;
}

/** A clock that jumps by an hour or more causes a checkpoint, so smaller jumps stay within this. */
const aroundMs = 2 * 3_600_000;

/** The log between the checkpoints where the clock may have passed a time. */
export async function piecesAround(
  { checkpoints, log }: RestoreSource,
  timeMs: number,
): Promise<StoredLogPiece[]> {
  const spans: { from: LogIndex; to: LogIndex }[] = [];
  let before = beginning;
  for (const after of [...checkpoints, { index: Infinity, timeMs: Infinity }]) {
    const times = [before.timeMs, after.timeMs];
    if (Math.min(...times) - aroundMs <= timeMs && timeMs <= Math.max(...times) + aroundMs) {
      const from = spans.at(-1)?.to === before.index ? spans.pop()?.from : undefined;
      spans.push({ from: from ?? before.index, to: after.index });
    }
    before = after;
  }
  const pieces = [];
  for (const { from, to } of spans) pieces.push(await piecesBetween(log, from, to));
  return pieces.flat();
}

/** The log from the newest checkpoint on. */
function lastPiecesOf({ checkpoints, log }: RestoreSource): Promise<readonly StoredLogPiece[]> {
  return piecesBetween(log, checkpoints.at(-1)?.index ?? 0, Infinity);
}

interface NamedReading {
  readonly reading: Reading;
  /** The piece that ends here. Null for a checkpoint. */
  readonly piece: StoredLogPiece | null;
}

/** What the names of the files tell: the ends of these pieces, and the checkpoints outside them. */
function outlineOf(
  { checkpoints }: RestoreSource,
  pieces: readonly StoredLogPiece[],
): NamedReading[] {
  const log = pieces.toSorted((a, b) => a.firstIndex - b.firstIndex);
  let at = 0;
  // The checkpoints ask in ascending order.
  const isLogged = (index: LogIndex) => {
    while ((log[at]?.lastIndex ?? Infinity) < index) at++;
    return (log[at]?.firstIndex ?? Infinity) <= index;
  };
  return [
    ...outermost(log).map((piece) => ({
      reading: { index: piece.lastIndex, timeMs: piece.timeMs },
      piece,
    })),
    ...checkpoints
      .filter(({ index }) => !isLogged(index))
      .map(({ index, timeMs }) => ({ reading: { index, timeMs }, piece: null })),
  ].sort((a, b) => a.reading.index - b.reading.index);
}

/**
 * Two leaders may copy at once, so a piece can lie within another. It would be read first, and hide
 * the entries before it.
 *
 * @param log ordered by the first index
 */
function outermost(log: readonly StoredLogPiece[]): StoredLogPiece[] {
  const pieces: StoredLogPiece[] = [];
  for (const piece of log) {
    if (piece.lastIndex > (pieces.at(-1)?.lastIndex ?? -1)) pieces.push(piece);
  }
  return pieces;
}
