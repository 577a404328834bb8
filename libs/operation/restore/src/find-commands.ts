import { chainFrom, prefetch } from '@kiwi/backup';
import type { StoredLogPiece } from '@kiwi/backup';
import {
  batchContent,
  fenceGap,
  isBatchEntry,
  readBatchHeader,
  retryWindowMs,
  uploadedCommands,
} from '@kiwi/state-machine';
import type { BatchCommand, BatchOrigin } from '@kiwi/state-machine';
import type { Entry } from '@kiwi/raft-core';
import type { RestoreSource } from './restore-source.ts';
import { UploadParts } from './upload-parts.ts';

/** A command in the log of a backup. */
export interface FoundCommand extends BatchCommand {
  readonly index: number;
  /** When the leader logged it, in Unix ms. */
  readonly timeMs: number;
  /** The same for all copies of a batch that its node has sent again. */
  readonly batch: BatchOrigin;
}

/** Whether a command begins with these words. Names are compared without regard to case. */
function beginsWith(words: readonly string[]): (command: BatchCommand) => boolean {
  const [name = '', ...wanted] = words.map((word) => Buffer.from(word).toString('latin1'));
  return ({ args, allArguments }) =>
    args[0]?.toUpperCase() === name.toUpperCase() &&
    // Only a command whose first arguments fit is worth reading completely.
    args.every((arg, i) => i === 0 || (wanted[i - 1] ?? arg).startsWith(arg)) &&
    (wanted.length === 0 || startsWith(allArguments().slice(1), wanted));
}

function startsWith(args: readonly string[], words: readonly string[]): boolean {
  return words.every((word, i) => args[i] === word);
}

/** Deletions of this many keys at once are worth a look. */
const manyKeys = 100;

/** Whether a command deletes much. */
export function isDestructive({ args, argumentCount }: BatchCommand): boolean {
  const name = args[0]?.toUpperCase();
  if (name === 'FLUSHALL' || name === 'FLUSHDB') return true;
  return (name === 'DEL' || name === 'UNLINK') && argumentCount > manyKeys;
}

/** This counts entries. A node resends a batch within seconds once the cluster has a leader. */
const copyDistanceMax = 20_000;
/** A forwarded write is repeated within seconds too, and is unknown to its shard after this. */
const retryDistanceMsMax = 4 * retryWindowMs;

/** The first copy of the last command that begins with these words, or null. */
export async function lastCommand(
  source: RestoreSource,
  words: readonly string[],
): Promise<FoundCommand | null> {
  const matches = beginsWith(words);
  const { value: newest } = await findCommands(source, source.catalog.log, matches).next();
  if (newest === undefined) return null;
  let last = await firstCopyOf(source, newest);
  if (last === newest) return last;
  // Another such command may have run between the two copies.
  const between = source.catalog.log.filter(
    ({ firstIndex, lastIndex }) => firstIndex <= newest.index && lastIndex >= last.index,
  );
  for await (const copy of findCommands(source, between, matches)) {
    if (newestFirst(copy, last) >= 0) break;
    const first = await firstCopyOf(source, copy);
    if (newestFirst(first, last) < 0) last = first;
  }
  return last;
}

/**
 * Apply skips the later copies of a batch, and of a forwarded write in any batch. So a command is
 * undone only before its first copy, apart from those that a fence or a gap made void.
 */
export async function firstCopyOf(
  source: RestoreSource,
  command: FoundCommand,
): Promise<FoundCommand> {
  const { index, batch, position, ticket, args } = command;
  const sinceMs = ticket === null ? Infinity : command.timeMs - retryDistanceMsMax;
  const near = source.catalog.log.filter(
    ({ firstIndex, lastIndex, timeMs }) =>
      firstIndex <= index && (lastIndex >= index - copyDistanceMax || timeMs >= sinceMs),
  );
  const isAlike = (other: BatchCommand) =>
    other.ticket === ticket &&
    (ticket !== null || other.position.end === position.end) &&
    other.args.join() === args.join();
  let first = command;
  for await (const found of findCommands(source, near, isAlike)) {
    const isCopy = ticket !== null || isSameBatch(found.batch, batch);
    if (isCopy && newestFirst(found, first) > 0 && !(await wasVoid(source, found))) first = found;
  }
  return first;
}

async function wasVoid(source: RestoreSource, copy: FoundCommand): Promise<boolean> {
  return (await wasFenced(source, copy)) || cameTooEarly(source, copy);
}

/** Whether the log proves that a batch came before an earlier one of its node, and was skipped. */
async function cameTooEarly(
  source: RestoreSource,
  { index, batch }: FoundCommand,
): Promise<boolean> {
  const [from, to] = [Math.max(1, index - copyDistanceMax), index + copyDistanceMax];
  const near = source.catalog.log.filter((one) => one.lastIndex >= from && one.firstIndex <= to);
  // The earlier batch may be in an entry that the backup lacks.
  if ((chainFrom(near, from).at(-1)?.lastIndex ?? 0) < index) return false;
  const before: number[] = [];
  let next = batch.sequence;
  for await (const entry of entriesBackwards(source, near)) {
    if (entry.index < from || entry.index > to) continue;
    if (entry.kind !== 'command' || !isBatchEntry(entry.data)) continue;
    const other = readBatchHeader(bufferOf(entry.data));
    if (!isSameRun(other, batch) || other.sequence < batch.sequence - fenceGap / 2) continue;
    if (entry.index < index) before.push(other.sequence);
    else next = Math.min(next, other.sequence);
  }
  // The lowest batch that follows is a mere repetition if the log had it in its turn before.
  for (const sequence of before.reverse()) if (sequence === next) next++;
  return next < batch.sequence;
}

/**
 * Whether the log proves that a fence made apply skip a command. After fences, a node continues
 * at its last applied batch plus a multiple of `fenceGap`, which shows what that batch was.
 */
async function wasFenced(source: RestoreSource, { index, batch }: FoundCommand): Promise<boolean> {
  const endIndex = index + copyDistanceMax;
  const after = source.catalog.log.filter(
    ({ firstIndex, lastIndex }) => lastIndex > index && firstIndex <= endIndex,
  );
  for await (const entry of entriesBackwards(source, after)) {
    if (entry.index > endIndex || entry.kind !== 'command' || !isBatchEntry(entry.data)) continue;
    const later = readBatchHeader(bufferOf(entry.data));
    if (!isSameRun(later, batch)) continue;
    const distance = later.sequence - batch.sequence;
    const fences = Math.round(distance / fenceGap);
    if (fences > 0 && distance <= fences * fenceGap) return true;
  }
  return false;
}

function isSameRun(a: BatchOrigin, b: BatchOrigin): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

function isSameBatch(a: BatchOrigin, b: BatchOrigin): boolean {
  return isSameRun(a, b) && a.sequence === b.sequence;
}

/** The commands in these pieces that match, from the newest to the oldest. */
export async function* findCommands(
  source: RestoreSource,
  pieces: readonly StoredLogPiece[],
  matches: (command: BatchCommand) => boolean,
): AsyncGenerator<FoundCommand, void, undefined> {
  const uploads = new UploadParts();
  // They wait here until the commands of all later uploads are known.
  const found: FoundCommand[] = [];
  for await (const { index, data } of entriesBackwards(source, pieces)) {
    const add = (commands: readonly BatchCommand[]): void => {
      for (const command of commands.filter(matches).reverse()) {
        const { node, incarnation, sequence, timestampMs } = readBatchHeader(bufferOf(data));
        const batch = { node, incarnation, sequence };
        found.push({ ...command, index, timeMs: timestampMs, batch });
      }
    };
    const { commands, uploadParts, uploadEnds } = batchContent(bufferOf(data));
    add(commands);
    for (const end of uploadEnds) {
      uploads.whenJoined(end.upload, (frames) => add(uploadedCommands(frames, end)));
    }
    for (const part of uploadParts.reverse()) uploads.add(part);
    if (found.length > 0 && !uploads.isWaiting) yield* found.splice(0).sort(newestFirst);
  }
  await joinEarlierParts(source, pieces[0]?.firstIndex ?? 0, uploads);
  yield* found.sort(newestFirst);
}

/** An upload may have begun before the searched pieces. */
async function joinEarlierParts(
  source: RestoreSource,
  index: number,
  uploads: UploadParts,
): Promise<void> {
  if (!uploads.isWaiting) return;
  const earlier = source.catalog.log.filter(({ firstIndex }) => firstIndex < index);
  for await (const { data } of entriesBackwards(source, earlier)) {
    for (const part of batchContent(bufferOf(data)).uploadParts.reverse()) uploads.add(part);
    if (!uploads.isWaiting) return;
  }
}

async function* entriesBackwards(
  source: RestoreSource,
  pieces: readonly StoredLogPiece[],
): AsyncGenerator<Entry, void, undefined> {
  // Pieces may overlap, and one may even lie within an earlier one.
  const lastFirst = pieces.toSorted((a, b) => b.lastIndex - a.lastIndex);
  let lowest = Infinity;
  for await (const [, entries] of prefetch(lastFirst, (one) => source.entriesOf(one))) {
    for (const entry of entries.toReversed()) {
      if (entry.index >= lowest) continue;
      lowest = entry.index;
      yield entry;
    }
  }
}

function newestFirst(a: FoundCommand, b: FoundCommand): number {
  return b.index - a.index || b.position.commandCount - a.position.commandCount;
}

export function bufferOf(data: Uint8Array): Buffer {
  return Buffer.from(data.buffer, data.byteOffset, data.byteLength);
}
