import { join } from 'node:path';
import type { Clock } from '@kiwi/kernel';
import { readText } from '../disk/disk.ts';
import type { Disk } from '../disk/disk.ts';
import { dataFiles } from '../layout.ts';

/** Returns since when this node has held the upgrade to a release, in Unix ms, across restarts. */
export async function noteHeldUpgrade(
  dataDirectory: string,
  release: string,
  { disk, clock }: { readonly disk: Disk; readonly clock: Clock },
): Promise<number> {
  const path = join(dataDirectory, dataFiles.heldUpgrade);
  const [noted, sinceMs] = (await readText(disk, path))?.split(' ') ?? [];
  if (noted === release && Number(sinceMs) > 0) return Number(sinceMs);
  const nowMs = Math.floor(clock.wallClock());
  await disk.replaceFile(path, `${release} ${nowMs}\n`);
  return nowMs;
}
