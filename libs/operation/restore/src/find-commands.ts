import { lastPieces, overlapMax, piecesBetween, prefetch } from '@kiwi/backup';
import type { StoredCheckpoint, StoredLogPiece } from '@kiwi/backup';
import type { Entry } from '@kiwi/raft-core';
import {
  batchContent,
  fenceGap,
  readBatchHeader,
  retryWindowMs,
  uploadedCommands,
} from '@kiwi/state-machine';
import type { BatchCommand, BatchOrigin, UploadChunk } from '@kiwi/state-machine';
import { bufferOf } from './buffer-of.ts';
import { stateBefore } from './restore-source.ts';
import type { RestoreSource } from './restore-source.ts';
import { SkippedBatches } from './skipped-batches.ts';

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
  if (name === 'FT.DROPINDEX') return args[2] === 'DD';
  return (name === 'DEL' || name === 'UNLINK') && argumentCount > manyKeys;
}

/** This counts entries. A node resends a batch within seconds once the cluster has a leader. */
const copyDistanceMax = 20_000;
/** A forwarded write is repeated within seconds too, and is unknown to its shard after this. */
const retryDistanceMsMax = 4 * retryWindowMs;

/** Tells which logged commands have not run, because their slots were moving. */
export interface TurnedBack {
  wasTurnedBack(command: FoundCommand): Promise<boolean>;
}

/** The first copy of the last command that begins with these words and has run, or null. */
export async function lastCommand(
  source: RestoreSource,
  words: readonly string[],
  gate: TurnedBack = { wasTurnedBack: async () => false },
): Promise<FoundCommand | null> {
  const matches = beginsWith(words);
  const skipped = new SkippedBatches(source);
  // oxlint-disable-next-line no-useless-assignment -- The loop may find nothing.
  let newest: FoundCommand | null = null;
  let last: FoundCommand | null = null;
  for await (newest of commandsIn(source, source.log.pagesBackwards(Infinity), matches)) {
    const first = await firstCopyOf(source, newest, skipped);
    if (await gate.wasTurnedBack(first)) continue;
    last = first;
    break;
  }
  if (last === null || newest === null) return null;
  if (last === newest) return last;
  // Another such command may have run between the two copies.
  const between = await piecesBetween(source.log, last.index, newest.index);
  for await (const copy of findCommands(source, between, matches)) {
    if (newestFirst(copy, last) >= 0) break;
    const first = await firstCopyOf(source, copy, skipped);
    if (newestFirst(first, last) < 0 && !(await gate.wasTurnedBack(first))) last = first;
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
  skipped = new SkippedBatches(source),
): Promise<FoundCommand> {
  const { index, batch, position, args } = command;
  const ticket = command.token ?? command.ticket;
  const sinceMs = ticket === null ? Infinity : command.timeMs - retryDistanceMsMax;
  const near = await lastPieces(
    source.log,
    index,
    ({ lastIndex, timeMs }) => lastIndex >= index - copyDistanceMax || timeMs >= sinceMs,
  );
  const isAlike = (other: BatchCommand) =>
    (other.token ?? other.ticket) === ticket &&
    (ticket !== null || other.position.end === position.end) &&
    other.args.join() === args.join();
  let first = command;
  for await (const found of findCommands(source, near, isAlike)) {
    const isCopy = ticket !== null || isSameBatch(found.batch, batch);
    if (isCopy && newestFirst(found, first) > 0 && !(await skipped.has(found.index))) first = found;
  }
  return first;
}

/** Whether a command is the repetition of one from before a checkpoint. */
export async function repeatsWriteBefore(
  source: RestoreSource,
  checkpoint: StoredCheckpoint,
  { batch, ticket }: FoundCommand,
): Promise<boolean> {
  const { origins, receipts } = await stateBefore(source, checkpoint);
  const distance =
    (origins.find((one) => isSameIncarnation(one, batch))?.sequence ?? 0) - batch.sequence;
  // A larger distance comes from a fence, which may have made the batch void.
  if (distance >= 0 && distance < fenceGap / 2) return true;
  const [sender, sequence] = ticket?.split('/') ?? [];
  return (receipts?.senders ?? []).some(
    ([one, [last]]) => one === sender && last >= Number(sequence),
  );
}

function isSameIncarnation(a: BatchOrigin, b: BatchOrigin): boolean {
  return a.node === b.node && a.incarnation === b.incarnation;
}

function isSameBatch(a: BatchOrigin, b: BatchOrigin): boolean {
  return isSameIncarnation(a, b) && a.sequence === b.sequence;
}

type Pieces = readonly StoredLogPiece[];
/** Parts of a log, from the last to the first. */
type Pages = AsyncIterable<Pieces> | Iterable<Pieces>;

/** The commands in these pieces that match, from the newest to the oldest. */
export function findCommands(
  source: RestoreSource,
  pieces: Pieces,
  matches: (command: BatchCommand) => boolean,
): AsyncGenerator<FoundCommand, void, undefined> {
  return commandsIn(source, [pieces], matches, pieces[0]?.firstIndex);
}

/** @param firstIndex where the pages begin, if the log may begin earlier */
async function* commandsIn(
  source: RestoreSource,
  pages: Pages,
  matches: (command: BatchCommand) => boolean,
  firstIndex = 0,
): AsyncGenerator<FoundCommand, void, undefined> {
  const uploads = new UploadChunks();
  // They wait here until the commands of all later uploads are known.
  const found: FoundCommand[] = [];
  for await (const { index, data } of entriesBackwards(source, pages)) {
    const add = (commands: readonly BatchCommand[]): void => {
      for (const command of commands.filter(matches).reverse()) {
        const { node, incarnation, sequence, timestampMs } = readBatchHeader(bufferOf(data));
        const batch = { node, incarnation, sequence };
        found.push({ ...command, index, timeMs: timestampMs, batch });
      }
    };
    const { commands, uploadChunks, uploadEnds } = batchContent(bufferOf(data));
    add(commands);
    for (const end of uploadEnds) {
      uploads.whenJoined(end.upload, (frames) => add(uploadedCommands(frames, end)));
    }
    for (const chunk of uploadChunks.reverse()) uploads.add(chunk);
    if (found.length > 0 && !uploads.isWaiting) yield* found.splice(0).sort(newestFirst);
  }
  await joinEarlierChunks(source, firstIndex, uploads);
  yield* found.sort(newestFirst);
}

/** An upload may have begun before the searched pieces. */
async function joinEarlierChunks(
  source: RestoreSource,
  index: number,
  uploads: UploadChunks,
): Promise<void> {
  if (!uploads.isWaiting) return;
  const earlier = source.log.pagesBackwards(index - 1);
  for await (const { data } of entriesBackwards(source, earlier)) {
    for (const chunk of batchContent(bufferOf(data)).uploadChunks.reverse()) uploads.add(chunk);
    if (!uploads.isWaiting) return;
  }
}

async function* entriesBackwards(
  source: RestoreSource,
  pages: Pages,
): AsyncGenerator<Entry, void, undefined> {
  let lowest = Infinity;
  for await (const pieces of lastFirst(pages)) {
    for await (const [, entries] of prefetch(pieces, (one) => source.entriesOf(one))) {
      for (const entry of entries.toReversed()) {
        if (entry.index >= lowest) continue;
        lowest = entry.index;
        yield entry;
      }
    }
  }
}

/** Pieces may overlap, and one may even lie within an earlier one on the next page. */
async function* lastFirst(pages: Pages): AsyncGenerator<Pieces, void, undefined> {
  let waiting: Pieces = [];
  for await (const page of pages) {
    const pieces = [...page, ...waiting];
    const sorted = pieces.toSorted((a, b) => b.lastIndex - a.lastIndex);
    waiting = sorted.splice(-overlapMax);
    yield sorted;
  }
  yield waiting;
}

function newestFirst(a: FoundCommand, b: FoundCommand): number {
  return b.index - a.index || b.position.commandCount - a.position.commandCount;
}

interface AwaitedUpload {
  /** The chunks are stored by offset, because the log may have an entry twice. */
  readonly chunks: Map<number, Buffer>;
  readonly listeners: ((frames: Buffer) => void)[];
}

/** Joins the chunks of large commands while a log is read backwards. */
class UploadChunks {
  readonly #awaited = new Map<string, AwaitedUpload>();

  get isWaiting(): boolean {
    return this.#awaited.size > 0;
  }

  /** Calls the listener once all chunks have been added. An incomplete upload never ran. */
  whenJoined(upload: string, listener: (frames: Buffer) => void): void {
    const awaited = this.#awaited.get(upload);
    if (awaited) awaited.listeners.push(listener);
    else this.#awaited.set(upload, { chunks: new Map(), listeners: [listener] });
  }

  add({ upload, offset, totalBytes, bytes }: UploadChunk): void {
    const awaited = this.#awaited.get(upload);
    if (awaited === undefined) return;
    awaited.chunks.set(offset, bytes);
    if (offset > 0) return;
    this.#awaited.delete(upload);
    const chunks = [...awaited.chunks].sort(([a], [b]) => a - b);
    const frames = Buffer.concat(chunks.map(([, chunk]) => chunk));
    if (frames.length === totalBytes) for (const listener of awaited.listeners) listener(frames);
  }
}
