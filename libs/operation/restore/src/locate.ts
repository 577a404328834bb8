import { piecesBetween } from '@kiwi/backup';
import type { RestorePlan } from '@kiwi/backup';
import { operationError } from '@kiwi/kernel';
import type { Entry, LogIndex } from '@kiwi/raft-core';
import { batchBefore } from '@kiwi/state-machine';
import { bufferOf } from './buffer-of.ts';
import { findCommands, firstCopyOf, lastCommand, repeatsWriteBefore } from './find-commands.ts';
import type { FoundCommand, TurnedBack } from './find-commands.ts';
import type { RestorePoint } from './restore-point.ts';
import { planTo } from './restore-source.ts';
import type { RestoreSource } from './restore-source.ts';
import { formatTime } from './restore-point.ts';
import { endOf, passagesOf } from './timeline.ts';
import type { Passage } from './timeline.ts';

type Cut = (entries: readonly Entry[]) => readonly Entry[];

/** How to reach a moment: a checkpoint, and the entries after it up to the moment. */
export interface Route extends RestorePlan {
  readonly cut: Cut;
  /** The command that is undone, or null. */
  readonly command: FoundCommand | null;
  /** It is known to have all writes up to this time. Infinity if an entry names the moment. */
  readonly completeMs: number;
  /** Whether that is before the wanted moment. The user has accepted it, or a move demands it. */
  readonly isShort: boolean;
}

/**
 * Finds the way to a moment.
 *
 * @throws KiwiError when the backup does not have it, with what is missing
 */
export async function locate(
  source: RestoreSource,
  point: RestorePoint,
  gate?: TurnedBack,
): Promise<Route> {
  if (point.type === 'end') return routeToEnd(source);
  if (point.type === 'time') return routeToTime(source, point.timeMs, point.orEarlier === true);
  if (point.type === 'entry') return routeToEntry(source, point.index);
  const command = await commandAt(source, point, gate);
  const { index, position } = command;
  const cut: Cut = (entries) =>
    entries
      .filter((entry) => entry.index <= index)
      .map((entry) => {
        if (entry.index < index) return entry;
        return { ...entry, data: batchBefore(bufferOf(entry.data), position) };
      });
  const route = await routeTo(source, index - 1, index);
  if (await repeatsWriteBefore(source, route.checkpoint, command)) {
    throw operationError(
      `The stored log is incomplete: entry ${index} only repeats the command, and the backup lacks ` +
        `the entry that ran it, before ${formatTime(route.checkpoint.timeMs)}. Use --at with an earlier time.`,
    );
  }
  return { ...route, cut, command };
}

async function routeToEnd(source: RestoreSource): Promise<Route> {
  const { index, timeMs } = await endOf(source);
  return { ...(await routeTo(source, index)), completeMs: timeMs };
}

async function routeToEntry(source: RestoreSource, index: LogIndex): Promise<Route> {
  if ((await endOf(source)).index < index)
    throw operationError(`The backup ends before entry ${index}.`);
  return routeTo(source, index);
}

async function routeToTime(
  source: RestoreSource,
  timeMs: number,
  orEarlier: boolean,
): Promise<Route> {
  const { found, isUncertain } = await passagesOf(source, timeMs);
  const passage = found[0] as Passage;
  const { after } = passage;
  const before = checkpointWithin(source, passage, timeMs) ?? passage.before;
  const end = await endOf(source);
  // Entries that are missing have no known time. They may be from before the moment.
  const neededIndex = before.timeMs >= timeMs ? before.index : (after ?? end).index;
  const route = await routeTo(source, before.index, neededIndex);
  const completeMs = isUncertain ? before.timeMs : Math.min(timeMs, after?.timeMs ?? end.timeMs);
  const isShort = isUncertain || completeMs < timeMs;
  if (!isShort || orEarlier) return { ...route, completeMs, isShort };
  if (isUncertain) {
    const entries = found.map((one) => one.before.index).join(' or ');
    throw operationError(
      `The cluster's clock was set back, so the log does not tell where ${formatTime(timeMs)} is. ` +
        `It is at or after entry ${entries}. Name an entry with --to, or add --or-earlier to ` +
        `restore up to entry ${before.index} of ${formatTime(before.timeMs)}.`,
    );
  }
  throw operationError(
    `The backup is known to be complete only up to ${formatTime(completeMs)}, which is before ` +
      `${formatTime(timeMs)}. If the cluster runs, "kiwi backup" completes it. Otherwise add ` +
      '--or-earlier to restore what is there.',
  );
}

/**
 * Raft's own entries have no time, so a checkpoint at one of them can lie within a passage. One at
 * its end has an early time if that entry is no write. After a gap, it is the only way to the time.
 */
function checkpointWithin(source: RestoreSource, { before, after }: Passage, timeMs: number) {
  const later = source.checkpoints.filter(({ index }) => index > before.index);
  const within = later.findLast(
    (checkpoint) => checkpoint.index <= (after?.index ?? Infinity) && checkpoint.timeMs <= timeMs,
  );
  // One from before the first write has the time 0. It has the state of every earlier entry too.
  return within ?? later.find((checkpoint) => checkpoint.timeMs === 0);
}

async function commandAt(
  source: RestoreSource,
  point: Extract<RestorePoint, { type: 'command' | 'position' }>,
  gate: TurnedBack | undefined,
): Promise<FoundCommand> {
  if (point.type === 'command') {
    const command = await lastCommand(source, point.words, gate);
    if (command !== null) return command;
    throw operationError(`The stored log has no command ${point.words.join(' ')}.`);
  }
  const { index, commandCount } = point;
  const [piece] = await piecesBetween(source.log, index, index);
  for await (const command of findCommands(source, piece ? [piece] : [], () => true)) {
    if (command.index === index && command.position.commandCount === commandCount) {
      return firstCopyOf(source, command);
    }
  }
  throw operationError(`The stored log has no command at ${index}:${commandCount}.`);
}

/**
 * The way to an entry, which is included.
 * @param neededIndex the log must reach up to here without a gap
 */
export async function routeTo(
  source: RestoreSource,
  index: LogIndex,
  neededIndex = index,
): Promise<Route> {
  const plan = await planTo(
    source,
    (checkpoint) => checkpoint.index <= index,
    Math.max(index, neededIndex),
  );
  if (plan === null) {
    const first = formatTime(source.checkpoints[0]?.timeMs ?? 0);
    throw operationError(`The backup does not reach back so far. It begins at ${first}.`);
  }
  const last = plan.log.at(-1) ?? { ...plan.checkpoint, lastIndex: plan.checkpoint.index };
  if (last.lastIndex < neededIndex) {
    throw operationError(
      `The stored log is incomplete: the entries from ${last.lastIndex + 1} on are missing. ` +
        `You can restore everything before them by --at "${formatTime(last.timeMs)}".`,
    );
  }
  return {
    ...plan,
    cut: (entries) => entries.filter((entry) => entry.index <= index),
    command: null,
    completeMs: Infinity,
    isShort: false,
  };
}
