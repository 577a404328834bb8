import { counted } from '@kiwi/kernel';
import type { ReshardChange, ReshardProgress } from '@kiwi/sharding';
import { sizeText, table } from '../output.ts';
import { processCounts, rangesText } from './shard-layout.ts';
import type { ShardLayout } from './shard-layout.ts';

export function isRunning(change: ReshardChange | null): boolean {
  return change !== null && change.phase !== 'done' && change.phase !== 'stopped';
}

/** Whether a stopped change has left the shards with unequal numbers of slots. */
export function isHalfDone({ change, shards }: ReshardProgress): boolean {
  const counts = shards.map(({ slots }) => slots);
  return change?.phase === 'stopped' && Math.max(...counts) - Math.min(...counts) > 1;
}

/** Whether the shards cannot be compared, because a change is not complete. */
export function isUneven(progress: ReshardProgress): boolean {
  return isRunning(progress.change) || isHalfDone(progress);
}

/** Such as `from 1 to 4 shards`. */
export function fromTo({ from, to }: Pick<ReshardChange, 'from' | 'to'>): string {
  return `from ${from} to ${counted(to, 'shard')}`;
}

export function durationText(ms: number): string {
  const seconds = Math.max(1, Math.round(ms / 1000));
  if (seconds < 100) return `${seconds} s`;
  const minutes = Math.round(seconds / 60);
  return minutes < 100 ? `${minutes} min` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

/** One line about a running change. The time comes early, because a terminal may cut the line. */
export function progressText({ phase, moved, left, left_ms }: ReshardChange): string {
  if (phase === 'preparing') return 'Preparing the shards';
  if (phase === 'stopping') return 'Stopping: the open moves end';
  const time = left_ms === null ? '' : `, about ${durationText(left_ms)} left`;
  if (phase === 'retiring') return `All slots have moved. Retiring the empty shards${time}`;
  const slots = moved.slots + left.slots;
  const percent = Math.floor((100 * moved.slots) / (slots || 1));
  const amount = `${counted(left.keys, 'key')} (${sizeText(left.bytes)})`;
  return `${percent} %${time}: moved ${moved.slots} of ${counted(slots, 'slot')}, ${amount} to go`;
}

export function wayOn({ from, to }: ReshardChange): string {
  const back = from === to ? '' : `, and "kiwi reshard ${from}" goes back`;
  return `"kiwi reshard ${to}" completes it${back}.`;
}

/** What `kiwi status` says about a change that is not complete. */
export function changeLines(progress: ReshardProgress): string[] {
  const { change } = progress;
  if (change === null) return [];
  const title = `Resharding ${fromTo(change)}`;
  if (isHalfDone(progress)) return [`${title} was stopped halfway. ${wayOn(change)}`];
  if (!isRunning(change)) return [];
  const waiting = change.waiting === null ? [] : [`The change waits: ${change.waiting}`];
  return [`${title}. ${progressText(change)}`, ...waiting];
}

/** How a change has ended, what each shard has now, and what to do next. */
export function outcomeText(progress: ReshardProgress, layout: ShardLayout | null): string {
  const rows = progress.shards.map(({ shard, ranges, keys, bytes }) => [
    String(shard),
    String(keys ?? '-'),
    sizeText(bytes),
    rangesText(ranges),
  ]);
  const shares = table([['SHARD', 'KEYS', 'DATA', 'OWNS'], ...rows]);
  const next =
    layout === null || progress.change?.phase !== 'done' ? [] : nextSteps(layout, progress.change);
  return [endingOf(progress), shares, ...next].join('\n\n');
}

function endingOf({ change, shards }: ReshardProgress): string {
  if (change === null)
    return `No change is running. The cluster has ${counted(shards.length, 'shard')}.`;
  // The count of moved keys is too low after a crash.
  const moved = counted(change.moved.slots, 'slot');
  if (change.phase === 'done') {
    return `The change ${fromTo(change)} is complete. It has moved ${moved} in ${durationText(change.elapsed_ms)}.`;
  }
  return `The change ${fromTo(change)} was stopped after ${moved}.\n${wayOn(change)}`;
}

function nextSteps(layout: ShardLayout, { from, to }: ReshardChange): string[] {
  const steps: string[] = [];
  if (layout.moves.length > 0) {
    steps.push('Run "kiwi rebalance" to spread the shards evenly over the machines.');
  }
  if (to < from && Math.max(...processCounts(layout)) > to) {
    steps.push(
      `You can now set cluster.shards to ${to}, and restart one machine after the other. ` +
        'That closes the ports of the other processes, so move their clients first.',
    );
  }
  return steps;
}
