import type { StoreAccess } from '@kiwi/backup';
import { KiwiError, operationError } from '@kiwi/kernel';
import { findCommands, lastCommand } from './find-commands.ts';
import type { FoundCommand } from './find-commands.ts';
import { locate } from './locate.ts';
import type { Route } from './locate.ts';
import type { RestorePoint } from './restore-point.ts';
import { openSources } from './restore-source.ts';
import type { RestoreSource } from './restore-source.ts';
import { realRestoreWorld } from './restore-world.ts';
import type { RestoreWorld } from './restore-world.ts';

/** A moment in a backup. */
export interface BackupMoment {
  /** A directory, `s3://bucket/prefix`, or the data directory of a stopped node. */
  readonly backup: string;
  /** How to reach an S3-compatible store. The variables `AWS_…` supply what is missing. */
  readonly store?: Partial<StoreAccess>;
  /** The default is the end of the backup. */
  readonly point?: RestorePoint;
  /** Whether to accept a backup that is not known to reach the point. */
  readonly orEarlier?: boolean;
  /** The default is this process and its machine. */
  readonly world?: RestoreWorld;
}

/** Opens a backup, finds the moment in each of its shards, and closes it after `use`. */
export async function withMoment<T>(
  { backup, store, point = { type: 'end' }, orEarlier, world = realRestoreWorld }: BackupMoment,
  use: (shards: readonly LocatedShard[]) => Promise<T>,
): Promise<T> {
  const access = { endpoint: '', region: '', accessKey: '', secretKey: '', ...store };
  const sources = await openSources(backup, access, world);
  try {
    return await use(await locateShards(sources, point, orEarlier));
  } finally {
    for (const source of sources) await source.close?.();
  }
}

/** A shard of a backup, and the way to the wanted moment in it. */
export interface LocatedShard {
  readonly source: RestoreSource;
  readonly route: Route;
}

/** Each shard logs these commands by itself, at most this far apart. */
const ofAllShards = /^(?:flushall|flushdb|swapdb|function|script)$/i;
const apartMsMax = 60_000;

/**
 * Finds a moment in every shard. Shards share no log, so those that do not have the undone command
 * go by its time.
 *
 * @param orEarlier accept a shard that is not known to reach the moment
 */
export async function locateShards(
  sources: readonly RestoreSource[],
  point: RestorePoint,
  orEarlier = false,
): Promise<LocatedShard[]> {
  const points = sources.length === 1 ? [point] : await pointsOf(sources, point);
  const shards: LocatedShard[] = [];
  for (const [i, source] of sources.entries()) {
    const own = points[i] ?? point;
    // The undone command is there, and a shard without a record of its progress may just be idle.
    const mayBeIdle = point.type !== 'time' && source.progress === null;
    const wanted = own.type === 'time' ? { ...own, orEarlier: orEarlier || mayBeIdle } : own;
    const route = await locate(source, wanted).catch((error: unknown) => {
      if (sources.length === 1 || !(error instanceof KiwiError)) throw error;
      throw new KiwiError(error.kind, error.code, `Shard ${i}: ${error.message}`, { cause: error });
    });
    shards.push({ source, route });
  }
  return shards;
}

async function pointsOf(
  sources: readonly RestoreSource[],
  point: RestorePoint,
): Promise<RestorePoint[]> {
  if (point.type === 'end' || point.type === 'time') return sources.map(() => point);
  if (point.type === 'entry')
    throw operationError('Each shard has its own log, so --to needs a time.');
  const [shard, undone] = await undoneCommand(sources, point);
  const [name = ''] = undone.args;
  return Promise.all(
    sources.map(async (source, i): Promise<RestorePoint> => {
      const own =
        i === shard ? undone : ofAllShards.test(name) ? await twinOf(undone, source) : null;
      if (own === null) return { type: 'time', timeMs: undone.timeMs - 1 };
      return { type: 'position', index: own.index, commandCount: own.position.commandCount };
    }),
  );
}

async function undoneCommand(
  sources: readonly RestoreSource[],
  point: Extract<RestorePoint, { type: 'command' | 'position' }>,
): Promise<[shard: number, command: FoundCommand]> {
  if (point.type === 'position') {
    const { shard = -1 } = point;
    const source = sources[shard];
    if (source === undefined) throw operationError('A position begins with its shard: 2/1045:0.');
    return [shard, (await locate(source, point)).command as FoundCommand];
  }
  let last: [number, FoundCommand] | null = null;
  for (const [shard, source] of sources.entries()) {
    const found = await lastCommand(source, point.words);
    if (found && (last === null || found.timeMs > last[1].timeMs)) last = [shard, found];
  }
  if (last === null)
    throw operationError(`The stored log has no command ${point.words.join(' ')}.`);
  return last;
}

/** The same command in another shard: the nearest in time. */
async function twinOf(command: FoundCommand, source: RestoreSource): Promise<FoundCommand | null> {
  const log = source.catalog.log.filter(({ timeMs }) => timeMs >= command.timeMs - apartMsMax);
  const isSame = ({ args, db }: Pick<FoundCommand, 'args' | 'db'>) =>
    db === command.db && args.join() === command.args.join();
  let [twin, nearestMs]: [FoundCommand | null, number] = [null, apartMsMax];
  for await (const found of findCommands(source, log, isSame)) {
    const apartMs = Math.abs(found.timeMs - command.timeMs);
    if (apartMs < nearestMs) [twin, nearestMs] = [found, apartMs];
  }
  return twin;
}
