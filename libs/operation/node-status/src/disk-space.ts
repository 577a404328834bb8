import { statfsSync } from 'node:fs';

export interface DiskSpace {
  readonly bytes: number;
  readonly usedBytes: number;
}

/**
 * The size of the volume with a directory, and how much of it is used. As in `df`, space that is
 * reserved for the system counts as neither. Null when the system does not say.
 */
export function diskSpace(directory: string): DiskSpace | null {
  try {
    const { bsize, blocks, bfree, bavail } = statfsSync(directory);
    const usedBytes = (blocks - bfree) * bsize;
    return { bytes: usedBytes + bavail * bsize, usedBytes };
  } catch {
    return null;
  }
}
