// Rewrites the log and the checkpoint of a stopped member, with the writers of the product.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { CheckpointStorage } from '@kiwi/checkpoint-storage';
import type { CurrentCheckpoint } from '@kiwi/checkpoint-storage';
import type { Disk } from '@kiwi/data-directory';
import { release } from '@kiwi/kernel';
import type { Clock } from '@kiwi/kernel';
import { segmentAfter } from '@kiwi/log-storage/testing';
import type { Ages } from '../plan/ages.ts';

type Snapshot = Parameters<typeof segmentAfter>[0];
type Content = Pick<CurrentCheckpoint, 'meta' | 'header'>;

/** The first frames fill the old segment, so even a short run begins the next one. */
const freeBytes = 2_000;

/** The position of a snapshot in an old cluster. */
export function agedSnapshot(snapshot: Snapshot, ages: Ages): Snapshot {
  const term = Math.max(snapshot.term, ages.term);
  // The state records the terms of its entries, so a later term needs a later entry.
  const index = Math.max(snapshot.index + (term > snapshot.term ? 1 : 0), ages.index);
  return { index, term, membership: { ...snapshot.membership, index } };
}

/** Replaces the segments of a log by one that begins behind the snapshot. */
export async function ageLog(
  disk: Disk,
  directory: string,
  snapshot: Snapshot,
  ages: Ages,
): Promise<void> {
  const folder = join(directory, 'segments');
  const names = await disk.list(folder);
  for (const name of names) await disk.remove(join(folder, name));
  // It would refuse a log that differs from the one that was closed.
  await disk.removeAll(join(directory, 'log.mark'));
  const number = Math.max(ages.logSegment, ...names.map((name) => parseInt(name) || 0));
  const firstSequence = Math.max(ages.logFrame, 1);
  const { name, bytes } = segmentAfter(snapshot, { number, firstSequence, freeBytes });
  await disk.replaceFile(join(folder, name), bytes);
}

/** Commits the checkpoint again with other content, and raises the numbers of its files. */
export async function ageCheckpoint(
  { disk, clock }: { readonly disk: Disk; readonly clock: Clock },
  directory: string,
  ages: Ages,
  change: (content: Content) => Promise<Content>,
): Promise<void> {
  // A storage removes what a crash has left, and goes on behind its numbers.
  const leave = (name: string) => disk.replaceFile(join(directory, name), '');
  const digits = (number: number) => String(number).padStart(12, '0');
  if (ages.checkpoint > 0) await leave(`manifest-${digits(ages.checkpoint - 1)}.tmp`);
  const storage = await CheckpointStorage.open({ directory, release, fileSystem: disk, clock });
  assert(storage.current !== null, `${directory} has no checkpoint`);
  const { meta, header } = await change(storage.current);
  await (await storage.begin()).commit(meta, header);
  await storage.close();
  if (ages.checkpointSegment > 0) await leave(`segment-${digits(ages.checkpointSegment)}.seg`);
}
