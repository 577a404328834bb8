import { KiwiError, operationError } from '@kiwi/kernel';
import { ConsistentCut } from './consistent-cut.ts';
import type { LocatedShard } from './consistent-cut.ts';
import { Defects } from './defects.ts';
import { findCommands, lastCommand } from './find-commands.ts';
import type { FoundCommand } from './find-commands.ts';
import { locate } from './locate.ts';
import type { RestorePoint } from './restore-point.ts';
import { realRestoreWorld } from './restore-world.ts';
import type { RestoreWorld } from './restore-world.ts';
import type { ReplayOptions, ShardLog } from './shard-log.ts';
import { clusterFiles, StoredCluster } from './stored-cluster.ts';
import type { SourceAccess } from './stored-cluster.ts';
import { newestCopies, withoutEmptyLogs } from './newest-copies.ts';
import { checkNothingIsDropped, checkSiteIsLost } from './takeover.ts';
import type { Takeover } from './takeover.ts';
import { piecesAround } from './timeline.ts';

/** A moment in a backup. */
export interface BackupMoment {
  /** A directory, `s3://bucket/prefix`, or the data directory of a stopped node. */
  readonly backup: string;
  /** The data directories of further stopped nodes. Each shard comes from the newest copy. */
  readonly otherDirectories?: readonly string[];
  /** The default is a cluster of its own, which leaves the old one alone. */
  readonly takeover?: Takeover | undefined;
  /** How to reach an S3-compatible store. The variables `AWS_…` supply what is missing. */
  readonly store?: Partial<SourceAccess>;
  /** The default is the end of the backup. */
  readonly point?: RestorePoint;
  /** Whether to accept a backup that is not known to reach the point, or that has defects. */
  readonly orEarlier?: boolean;
  /**
   * How much of the data the restore keeps in memory. With a number, the new cluster has its data
   * on disk. The default is all of them, or 128 MiB if the backup has them on disk.
   */
  readonly memoryBytes?: number | undefined;
  /** The restore calls it often, with a text for people. */
  readonly onProgress?: (text: string) => void;
  /** The default is this process and its machine. */
  readonly world?: RestoreWorld;
}

/**
 * Opens a backup, finds the moment in each of its shards, and closes it after `use`.
 * @param directory see `ReplayOptions`
 */
export async function withMoment<T>(
  moment: BackupMoment,
  directory: ReplayOptions['directory'],
  use: (shards: readonly LocatedShard[], defects: Defects) => Promise<T>,
): Promise<T> {
  const { backup, store, point = { type: 'end' }, orEarlier, world = realRestoreWorld } = moment;
  const { memoryBytes = null, onProgress = () => undefined } = moment;
  const access = { endpoint: '', region: '', accessKey: '', secretKey: '', ...store };
  const { otherDirectories = [], takeover } = moment;
  const open = (text: string) => clusterFiles(text, access, world);
  const files =
    otherDirectories.length === 0 && takeover === undefined
      ? withoutEmptyLogs(await open(backup))
      : newestCopies(await Promise.all([backup, ...otherDirectories].map(open)));
  const cluster = new StoredCluster(files, { world, memoryBytes, directory, onProgress });
  try {
    const isOfNodes = takeover && (await cluster.firstLog()).source.node !== undefined;
    const shards = await locateShards(cluster, point, orEarlier).catch((error: unknown) => {
      throw isOfNodes && error instanceof KiwiError ? pointingToBackup(error) : error;
    });
    if (takeover) await checkSiteIsLost(shards, takeover);
    if (isOfNodes && point.type === 'end' && !orEarlier)
      await checkNothingIsDropped(cluster, shards);
    const defects = new Defects(orEarlier === true);
    for (const { log } of shards) defects.report((await log.source.findDefects?.()) ?? []);
    return await use(shards, defects);
  } finally {
    await cluster.close();
  }
}

function pointingToBackup(cause: KiwiError): KiwiError {
  if (/Restore a backup/i.test(cause.message)) return cause;
  const text = `${cause.message} If no directory has more, restore the backup instead.`;
  return new KiwiError(cause.kind, cause.code, text, { cause });
}

/** Each shard logs these commands by itself, at most this far apart. */
const ofAllShards = /^(?:flushall|flushdb|swapdb|function|script)$/i;
const apartMsMax = 60_000;
/** If this many of the nearest ones were turned back, the shard goes by the time. */
const attemptsMax = 16;

/**
 * Finds a moment in every shard. Shards share no log, so those that do not have the undone command
 * go by its time.
 *
 * @param orEarlier accept a shard that is not known to reach the moment
 */
export async function locateShards(
  cluster: StoredCluster,
  point: RestorePoint,
  orEarlier = false,
): Promise<LocatedShard[]> {
  const pointIn = await pointsOf(cluster, point);
  return new ConsistentCut(cluster, async (log) => {
    const own = await pointIn(log);
    // The undone command is there, and a shard without a record of its progress may just be idle.
    const mayBeIdle = point.type !== 'time' && log.source.progress === null;
    return own.type === 'time' ? { ...own, orEarlier: orEarlier || mayBeIdle } : own;
  }).find(orEarlier);
}

async function pointsOf(
  cluster: StoredCluster,
  point: RestorePoint,
): Promise<(log: ShardLog) => Promise<RestorePoint>> {
  if (point.type === 'end' || point.type === 'time') return async () => point;
  const first = await cluster.firstLog();
  const isOfOneLog =
    point.type === 'entry' ||
    (point.type === 'position' ? point.shard === undefined : first.name === null);
  if (isOfOneLog) return pointOfOnlyLog(first, point);
  const [home, undone] = await undoneCommand(cluster, point);
  const [name = ''] = undone.args;
  return async (log) => {
    const own = log === home ? undone : ofAllShards.test(name) ? await twinOf(undone, log) : null;
    if (own === null) return { type: 'time', timeMs: undone.timeMs - 1 };
    return { type: 'position', index: own.index, commandCount: own.position.commandCount };
  };
}

/** An entry of shard 0 names a moment of the cluster only while no other shard is in use. */
async function pointOfOnlyLog(first: ShardLog, point: RestorePoint) {
  const ambiguous = operationError(
    point.type === 'entry'
      ? 'Each shard has its own log, so --to needs a time.'
      : 'A position begins with its shard: 2/1045:0.',
  );
  if (first.name !== null && !(await hasPoint(first, point))) throw ambiguous;
  return async (log: ShardLog): Promise<RestorePoint> => {
    if (log === first) return point;
    throw ambiguous;
  };
}

function hasPoint({ source }: ShardLog, point: RestorePoint): Promise<boolean> {
  return locate(source, point).then(
    () => true,
    (error: unknown) => {
      if (error instanceof KiwiError && error.kind !== 'storage') return false;
      throw error;
    },
  );
}

async function undoneCommand(
  cluster: StoredCluster,
  point: Extract<RestorePoint, { type: 'command' | 'position' }>,
): Promise<[home: ShardLog, command: FoundCommand]> {
  const logs = await cluster.allLogs();
  if (point.type === 'position') {
    const { shard, generation = 0 } = point;
    const log = logs.find(({ group }) => group.index === shard && group.generation === generation);
    if (log === undefined) throw operationError('A position begins with its shard: 2/1045:0.');
    return [log, (await locate(log.source, point, log)).command as FoundCommand];
  }
  let last: [ShardLog, FoundCommand] | null = null;
  for (const log of logs) {
    const found = await lastCommand(log.source, point.words, log);
    if (found && (last === null || found.timeMs > last[1].timeMs)) last = [log, found];
  }
  if (last === null)
    throw operationError(`The stored log has no command ${point.words.join(' ')}.`);
  return last;
}

/** The same command in another shard: the nearest in time that has run. */
async function twinOf(command: FoundCommand, log: ShardLog): Promise<FoundCommand | null> {
  const { source } = log;
  const around = await piecesAround(source, command.timeMs);
  const pieces = around.filter(({ timeMs }) => timeMs >= command.timeMs - apartMsMax);
  const isSame = ({ args, db }: Pick<FoundCommand, 'args' | 'db'>) =>
    db === command.db && args.join() === command.args.join();
  const apartMs = ({ timeMs }: FoundCommand) => Math.abs(timeMs - command.timeMs);
  let near: FoundCommand[] = [];
  for await (const found of findCommands(source, pieces, isSame)) {
    if (apartMs(found) >= apartMsMax) continue;
    near = [...near, found].sort((a, b) => apartMs(a) - apartMs(b)).slice(0, attemptsMax);
  }
  for (const twin of near) if (!(await log.wasTurnedBack(twin))) return twin;
  return null;
}
