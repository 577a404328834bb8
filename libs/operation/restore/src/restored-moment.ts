import type { LocatedShard } from './consistent-cut.ts';
import { formatTime } from './restore-point.ts';

export interface RestoredMoment {
  /** Every shard has all writes up to here. */
  readonly timeMs: number;
  /** Sentences that say where the result differs from the wanted moment. */
  readonly remarks: readonly string[];
}

/**
 * The moment that a restore really has. Each shard copies at its own times, so one may end long
 * before another.
 *
 * @param newestMs the time of the newest restored write
 */
export function restoredMoment(shards: readonly LocatedShard[], newestMs: number): RestoredMoment {
  const ends = shards.map(({ route }) => route.completeMs);
  const isEarly = (shard: number) =>
    shards[shard]?.route.isShort === true || (shards.length > 1 && (ends[shard] ?? 0) < newestMs);
  const remarks = ends.flatMap((endMs, shard) => {
    const owner =
      shards.length === 1 ? 'The data are' : `Shard ${shards[shard]?.log.group.index} is`;
    return isEarly(shard) ? [`${owner} known to be complete only up to ${formatTime(endMs)}.`] : [];
  });
  const timeMs = shards.length === 1 ? newestMs : Math.min(newestMs, ...ends);
  if (timeMs < newestMs) {
    remarks.push(
      `The result also has writes up to ${formatTime(newestMs)}. ` +
        `--at "${formatTime(timeMs)}" ends all shards at one moment.`,
    );
  }
  return { timeMs, remarks };
}

/** Says up to which time the copy of a shard reaches, if that is a data directory. */
export function reachOf({ log: { name, source }, route }: LocatedShard): string[] {
  if (source.node === undefined || route.completeMs === Infinity) return [];
  const owner = name === null ? 'The data reach' : `Shard ${name} reaches`;
  return [
    `${owner} up to the write of ${formatTime(route.completeMs)}, in ${source.node.directory}.`,
  ];
}
