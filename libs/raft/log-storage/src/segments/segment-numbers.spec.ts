import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Entry } from '@kiwi/raft-core';
import { segmentsFolder } from '../log-engine.ts';
import { SegmentLogStorage } from './segment-log-storage.ts';
import {
  decodeSegmentHeader,
  encodeSegmentHeader,
  nameOfSegment,
  numberOfSegment,
} from './segment.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'kiwi-segment-numbers-'));
});
afterEach(() => rm(directory, { recursive: true }));

async function open(): Promise<SegmentLogStorage> {
  const size = 64 * 1024;
  const storage = new SegmentLogStorage({
    directory,
    segmentBytesMin: size,
    segmentBytesMax: size,
  });
  await storage.open();
  return storage;
}

async function append(storage: SegmentLogStorage, entries: readonly Entry[]): Promise<void> {
  for (const entry of entries)
    await storage.write({ hardState: null, reset: null, truncateFrom: null, entries: [entry] });
}

async function segmentNumbers(): Promise<number[]> {
  const names = await readdir(join(directory, segmentsFolder));
  return names.map(numberOfSegment).filter((number) => number !== null);
}

/** Makes the first segment look as if `first - 1` others had come before it. */
async function renumberFrom(first: number): Promise<void> {
  const pathOf = (number: number) => join(directory, segmentsFolder, nameOfSegment(number));
  for (const number of await segmentNumbers()) {
    const bytes = await readFile(pathOf(number));
    const header = decodeSegmentHeader(bytes);
    await rm(pathOf(number));
    if (header === null) continue;
    encodeSegmentHeader({ ...header, number: number + first - 1 }).copy(bytes);
    await writeFile(pathOf(number + first - 1), bytes);
  }
}

// Odd lengths put frames at odd offsets, which a position in a single double would lose.
const entries = Array.from({ length: 40 }, (_, i): Entry => {
  return { index: i + 1, term: 1, kind: 'command', data: Buffer.alloc(5_001 + i, i) };
});

describe('A log that has used many segments', () => {
  it.each([2 ** 21 - 1, 2 ** 21, 2 ** 32 - 1, 2 ** 32, 10 ** 10 - 1, 2 ** 52])(
    'reads all entries from segment %d on, before and after a restart',
    async (first) => {
      const young = await open();
      await append(young, entries.slice(0, 5));
      await young.close();
      await renumberFrom(first);

      const aged = await open();
      await append(aged, entries.slice(5));
      expect(await aged.read(1, 40, Infinity)).toEqual(entries);
      await aged.close();
      expect(await segmentNumbers()).toContain(first + 2);

      const restarted = await open();
      for (const entry of entries)
        expect(await restarted.read(entry.index, entry.index, Infinity)).toEqual([entry]);
      await restarted.close();
    },
  );
});
