import { join } from 'node:path';
import type { Disk, LogOptions, NodeLog } from '@kiwi/data-directory';
import { SegmentLogStorage } from '@kiwi/log-storage';
import type { SegmentDisk } from '@kiwi/log-storage';
import { RecordFile } from './record-file.ts';
import type { SystemCalls } from './system-calls.ts';

/**
 * The log of a real server. LevelDB cannot run on a simulated disk, so there is no other engine.
 */
export function segmentLogOn(disk: Disk, calls: SystemCalls, options: LogOptions): NodeLog {
  const { directory, wallClock, logger } = options;
  const { random, segmentBytes } = calls.device;
  return new SegmentLogStorage({
    directory,
    wallClock,
    logger: logger.child({ component: 'storage' }),
    disk: segmentDisk(disk, calls, join(directory, 'segments')),
    files: disk,
    openRecords: () => RecordFile.open(disk, calls, directory),
    randomBytes: (length) => Buffer.from(Array.from({ length }, () => random.below(256))),
    segmentBytesMin: segmentBytes,
    segmentBytesMax: 4 * segmentBytes,
    spareBytesMax: 8 * segmentBytes,
  });
}

function segmentDisk(disk: Disk, calls: SystemCalls, directory: string): SegmentDisk {
  const { device } = calls;
  const pathOf = (name: string): string => join(directory, name);
  return {
    makeDirectory: () => disk.createDirectory(directory),
    list: () => disk.list(directory),
    create(name) {
      const path = pathOf(name);
      return calls.run('create', path, () => calls.handleOf(device.tree.createFile(path), path));
    },
    open(name) {
      const path = pathOf(name);
      return calls.run('read', path, () => calls.handleOf(device.tree.file(path), path));
    },
    rename: (from, to) => disk.rename(pathOf(from), pathOf(to)),
    remove: (name) => disk.remove(pathOf(name)),
    syncNames: () => disk.syncDirectory(directory),
  };
}
