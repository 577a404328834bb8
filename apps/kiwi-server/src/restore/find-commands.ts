import type { StoredLogPiece } from '@kiwi/backup';
import { batchContent, readBatchHeader, uploadedCommands } from '@kiwi/state-machine';
import type { BatchCommand, BatchPosition } from '@kiwi/state-machine';
import type { Entry } from '@kiwi/raft-core';
import type { RestoreSource } from './restore-source.ts';
import { UploadParts } from './upload-parts.ts';

/** A command in the log of a backup. */
export interface FoundCommand {
  readonly index: number;
  /** When the leader logged it, in Unix ms. */
  readonly timeMs: number;
  /** The same for all copies of a batch that its node has sent again. */
  readonly batch: string;
  readonly position: BatchPosition;
  readonly db: number;
  readonly args: readonly string[];
  readonly argumentCount: number;
}

/** Log entries keep the beginnings of arguments up to this length. */
const comparedBytes = 64;

/** Whether a command begins with these words. Names are compared without regard to case. */
function beginsWith(words: readonly string[]): (command: BatchCommand) => boolean {
  const wanted = words.map((word) => Buffer.from(word).toString('latin1').slice(0, comparedBytes));
  return ({ args }) =>
    wanted.every((word, i) =>
      i === 0 ? args[0]?.toUpperCase() === word.toUpperCase() : args[i] === word,
    );
}

/** Deletions of this many keys at once are worth a look. */
const manyKeys = 100;

/** Whether a command deletes much. */
export function isDestructive({ args, argumentCount }: BatchCommand): boolean {
  const name = args[0]?.toUpperCase();
  if (name === 'FLUSHALL' || name === 'FLUSHDB') return true;
  return (name === 'DEL' || name === 'UNLINK') && argumentCount > manyKeys;
}

/** In entries. A node sends a batch again within seconds once the cluster has a leader. */
const copyDistanceMax = 20_000;

/** The last command that begins with these words, or null. */
export async function lastCommand(
  source: RestoreSource,
  words: readonly string[],
): Promise<FoundCommand | null> {
  const { value } = await findCommands(source, source.catalog.log, beginsWith(words)).next();
  return value ?? null;
}

/** Apply skips the later copies of a batch. So a command is undone only before its first copy. */
export async function firstCopyOf(
  source: RestoreSource,
  command: FoundCommand,
): Promise<FoundCommand> {
  const { index, batch, position, args } = command;
  const near = source.catalog.log.filter(
    ({ firstIndex, lastIndex }) => firstIndex < index && lastIndex >= index - copyDistanceMax,
  );
  const isAlike = (other: BatchCommand) =>
    other.position.end === position.end && other.args[0] === args[0];
  let first = command;
  for await (const found of findCommands(source, near, isAlike)) {
    if (found.batch === batch && found.index < first.index) first = found;
  }
  return first;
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
        const batch = `${node}/${incarnation}/${sequence}`;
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
  /** Pieces may overlap. */
  let lowest = Infinity;
  for (const piece of pieces.toReversed()) {
    for (const entry of (await source.entriesOf(piece)).toReversed()) {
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
