import type { RestorePlan, StoredCheckpoint, StoredLogPiece } from '@kiwi/backup';
import type { Entry, LogIndex } from '@kiwi/raft-core';
import { batchBefore, entryTimeMs } from '@kiwi/state-machine';
import { transferError } from '../transfer/transfer-error.ts';
import { bufferOf, findCommands, firstCopyOf, lastCommand } from './find-commands.ts';
import type { FoundCommand } from './find-commands.ts';
import type { RestorePoint } from './restore-point.ts';
import type { RestoreSource } from './restore-source.ts';

type Cut = (entries: readonly Entry[]) => readonly Entry[];
type LogEnd = Pick<StoredLogPiece, 'lastIndex' | 'timeMs'>;

/** How to reach a moment: a checkpoint, and the entries after it up to the moment. */
export interface Route extends RestorePlan {
  readonly cut: Cut;
  /** The command that is undone, or null. */
  readonly command: FoundCommand | null;
}

/**
 * Finds the way to a moment.
 *
 * @throws KiwiError when the backup does not have it, with what is missing
 */
export async function locate(source: RestoreSource, point: RestorePoint): Promise<Route> {
  if (point.type === 'end' || point.type === 'time') {
    const timeMs = point.type === 'end' ? Infinity : point.timeMs;
    return routeTo(
      source,
      (checkpoint) => checkpoint.timeMs <= timeMs,
      // Entries that are missing have no known time. They may be from before the moment.
      (last) => last.timeMs >= timeMs || !hasMore(source, last.lastIndex),
      (entries) => {
        const later = entries.findIndex(({ data }) => entryTimeMs(data) > timeMs);
        return later === -1 ? entries : entries.slice(0, later);
      },
    );
  }
  if (point.type === 'entry') return routeToEntry(source, point.index);
  const command = await firstCopyOf(source, await commandAt(source, point));
  const { index, position } = command;
  const cut: Cut = (entries) =>
    entries
      .filter((entry) => entry.index <= index)
      .map((entry) => {
        if (entry.index < index) return entry;
        return { ...entry, data: batchBefore(bufferOf(entry.data), position) };
      });
  const route = routeTo(
    source,
    (checkpoint) => checkpoint.index < index,
    (last) => last.lastIndex >= index,
    cut,
  );
  return { ...route, command };
}

function routeToEntry(source: RestoreSource, index: LogIndex): Route {
  if (!hasMore(source, index - 1)) throw transferError(`The backup ends before entry ${index}.`);
  return routeTo(
    source,
    (checkpoint) => checkpoint.index <= index,
    (last) => last.lastIndex >= index,
    (entries) => entries.filter((entry) => entry.index <= index),
  );
}

async function commandAt(
  source: RestoreSource,
  point: Extract<RestorePoint, { type: 'command' | 'position' }>,
): Promise<FoundCommand> {
  const { log } = source.catalog;
  if (point.type === 'command') {
    const command = await lastCommand(source, point.words);
    if (command !== null) return command;
    throw transferError(`The stored log has no command ${point.words.join(' ')}.`);
  }
  const { index, commandCount } = point;
  const piece = log.find(({ firstIndex, lastIndex }) => firstIndex <= index && lastIndex >= index);
  for await (const command of findCommands(source, piece ? [piece] : [], () => true)) {
    if (command.index === index && command.position.commandCount === commandCount) return command;
  }
  throw transferError(`The stored log has no command at ${index}:${commandCount}.`);
}

/** @param isFarEnough whether a log that ends here contains the moment */
function routeTo(
  source: RestoreSource,
  isEarlyEnough: (checkpoint: StoredCheckpoint) => boolean,
  isFarEnough: (last: LogEnd) => boolean,
  cut: Cut,
): Route {
  const plan = source.plan(isEarlyEnough);
  if (plan === null) {
    const first = textOf(source.catalog.checkpoints[0]?.timeMs ?? 0);
    throw transferError(`The backup does not reach back so far. It begins at ${first}.`);
  }
  const last = plan.log.at(-1) ?? { ...plan.checkpoint, lastIndex: plan.checkpoint.index };
  if (!isFarEnough(last)) {
    throw transferError(
      `The stored log is incomplete: the entries from ${last.lastIndex + 1} on are missing. ` +
        `You can restore everything before them by --at "${textOf(last.timeMs)}".`,
    );
  }
  return { ...plan, cut, command: null };
}

/** Whether the backup has anything after this entry. */
function hasMore({ catalog }: RestoreSource, end: LogIndex): boolean {
  const { checkpoints, log } = catalog;
  return (
    log.some(({ lastIndex }) => lastIndex > end) || checkpoints.some(({ index }) => index > end)
  );
}

/** In the time of this machine, as `--at` reads it. */
export function textOf(timeMs: number): string {
  const offsetMs = new Date(timeMs).getTimezoneOffset() * 60_000;
  return new Date(timeMs - offsetMs).toISOString().slice(0, -1).replace('T', ' ');
}
