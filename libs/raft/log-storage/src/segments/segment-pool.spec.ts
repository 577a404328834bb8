import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { NodeSegmentDisk } from './node-segment-disk.ts';
import type { SegmentFile } from './segment-disk.ts';
import { SegmentLogStorage } from './segment-log-storage.ts';
import { SegmentPool } from './segment-pool.ts';
import { nameOfSegment } from './segment.ts';
import type { Segment } from './segment.ts';

/** Counts the bytes with which files are filled before their use. */
class CountingDisk extends NodeSegmentDisk {
  filledBytes = 0;

  override async create(name: string): Promise<SegmentFile> {
    const file = await super.create(name);
    const write = file.write.bind(file);
    file.write = (bytes, position) => {
      if (bytes.every((byte) => byte === 0)) this.filledBytes += bytes.length;
      return write(bytes, position);
    };
    return file;
  }
}

let directory: string;
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-segments-'));
});
afterEach(() => rm(directory, { recursive: true }));

/** Writes entries one by one. Returns the number of bytes filled in advance. */
async function filledFor(entries: number, entryBytes: number): Promise<number> {
  const disk = new CountingDisk(join(directory, 'segments'));
  const storage = new SegmentLogStorage({ directory, disk, segmentBytesMax: 1024 * 1024 });
  await storage.open();
  const data = Buffer.alloc(entryBytes, 'x');
  for (let index = 1; index <= entries; index++) {
    const entry: Entry = { index, term: 1, kind: 'command', data };
    await storage.write({ hardState: null, reset: null, truncateFrom: null, entries: [entry] });
  }
  await storage.close();
  return disk.filledBytes;
}

describe('The next segment', () => {
  it('is filled before its use when frames are short', async () => {
    expect(await filledFor(300, 10_000)).toBeGreaterThan(2_000_000);
  });

  it('is not filled when frames are long, because every byte would be written twice', async () => {
    // The first segment is created before there are any frames.
    expect(await filledFor(30, 300_000)).toBeLessThan(1_100_000);
  });

  it('reuses a file, also after smaller ones have filled the pool', async () => {
    const disk = new CountingDisk(directory);
    const pool = new SegmentPool(disk, [], 8192);
    for (const [i, capacity] of [2048, 4096, 8192, 8192, 8192].entries()) {
      const { file, number } = await pool.take(i + 1, capacity);
      await file.close();
      await pool.release([{ name: nameOfSegment(number), capacity } as Segment]);
    }
    expect(disk.filledBytes).toBe(2048 + 4096 + 8192);
    expect(await disk.list()).toHaveLength(1);
  });
});
