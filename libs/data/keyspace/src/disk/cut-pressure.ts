import type { DiskStore } from './disk-store.ts';

/** The first checkpoint on disk writes all data, so changes may grow to this share of them. */
const firstCutShare = 1 / 4;

/**
 * The changes since the present checkpoint began, as a multiple of their share of the memory. Above
 * 1, writes come faster than checkpoints. It is 0 while no checkpoint is being written, because
 * waiting would then free nothing.
 */
export function cutPressure(disk: DiskStore | null): number {
  if (disk === null || disk.records.cutEnded === null) return 0;
  const { frozenBytes, statistics } = disk.records;
  const newBytes = statistics.dirtyBytes - frozenBytes;
  if (newBytes <= 0) return 0;
  const pressure = (disk.backlog * newBytes) / statistics.dirtyBytes;
  return disk.hasPages ? pressure : Math.min(pressure, newBytes / (frozenBytes * firstCutShare));
}
