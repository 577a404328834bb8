import { errorCode, StorageError } from '@kiwi/kernel';
import { checksum } from '../format/checksum.ts';
import { corruptError, formatError, readError } from '../errors.ts';
import { ByteFeeder, ScratchBuffer, UnreadableBytes } from '../format/byte-parser.ts';
import { fileHeaderBytesMax, parseFileHeader } from '../format/file-header.ts';
import { frameBytes, frameHeadBytes, readFrameHead } from '../format/page-frame.ts';
import { rereading } from '../files/disk-files.ts';
import type { ReadableFile } from '../files/file-system.ts';
import type { StorageCore } from '../storage-core.ts';
import { livesAt } from './segment.ts';
import type { PageEntry, Segment } from './segment.ts';

/** A page with its content. */
export interface CheckpointPage {
  readonly key: string;
  readonly data: Uint8Array;
}

/** Live pages read with one call. */
interface Run {
  readonly entries: readonly PageEntry[];
  /** The offsets at which the first page begins and the last one ends. */
  readonly start: number;
  readonly end: number;
}

export interface PagesOptions {
  /**
   * The data of a batch is valid only until the next batch is requested. Reading then needs two
   * buffers, whatever the size of the checkpoint and the pace of the garbage collector.
   */
  readonly reusesMemory?: boolean;
}

/** A gap of this size between live pages starts a new read. */
const gapBytesMax = 64 * 1024;

/**
 * Reads and verifies the live pages of these segments as of a checkpoint, in the order on disk. It
 * uses large reads, and the next one runs while a batch is processed. The pages of a batch share
 * one buffer.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_FORMAT`, `KIWI_STORAGE_READ_FAILED`
 */
export async function* scanPages(
  core: StorageCore,
  segments: readonly Segment[],
  checkpoint: number,
  { reusesMemory = false }: PagesOptions = {},
): AsyncGenerator<readonly CheckpointPage[], void, undefined> {
  let scratch = new ScratchBuffer();
  let spare = new ScratchBuffer();
  const allocate = (bytes: number): Buffer => {
    if (!reusesMemory) return Buffer.allocUnsafeSlow(bytes);
    const filled = scratch;
    scratch = spare;
    spare = filled;
    return scratch.take(bytes);
  };
  for (const segment of segments) {
    const path = core.files.path(segment.name);
    const file = await openSegment(core, segment, path);
    let ahead: Promise<readonly CheckpointPage[]> | null = null;
    try {
      for (const run of runs(segment, checkpoint, core.limits.readBytes)) {
        const next = readRun(file, path, run, allocate(run.end - run.start));
        next.catch(() => undefined); // reported when it is awaited, if ever
        if (ahead !== null) {
          const batch: readonly CheckpointPage[] = await ahead;
          ahead = next;
          yield batch;
        } else ahead = next;
      }
      if (ahead !== null) yield await ahead;
    } finally {
      await ahead?.catch(() => undefined);
      await file.close();
    }
  }
}

/** Opens the file and checks its header. */
export async function openSegment(
  core: StorageCore,
  segment: Segment,
  path: string,
): Promise<ReadableFile> {
  const file = await rereading(() => core.files.open(segment.name)).catch((error: unknown) => {
    throw errorCode(error) === 'ENOENT'
      ? corruptError(path, 'it is missing')
      : readError(path, error);
  });
  try {
    await checkSegmentHeader(file, segment, path);
    return file;
  } catch (error) {
    await file.close();
    throw error instanceof StorageError ? error : readError(path, error);
  }
}

async function checkSegmentHeader(
  file: ReadableFile,
  segment: Segment,
  path: string,
): Promise<void> {
  const start = Buffer.alloc(fileHeaderBytesMax);
  const filled = await rereading(() => file.read(start, 0));
  const feeder = new ByteFeeder(parseFileHeader('segment'));
  try {
    feeder.pushStart(start.subarray(0, filled));
  } catch (error) {
    if (error instanceof UnreadableBytes) throw unreadable(path, error);
    throw error;
  }
  if (feeder.result === null) throw corruptError(path, `it ends after ${filled} bytes`);
  const { number } = feeder.result.value;
  if (number !== segment.number) {
    throw corruptError(path, `it is segment ${number} under the name of another`);
  }
}

/** The error for unreadable bytes of a file. */
export function unreadable(path: string, error: UnreadableBytes): StorageError {
  return error.kind === 'format'
    ? formatError(path, error.message)
    : corruptError(path, `it ${error.message}`);
}

/** A run is longer than `bytesMax` only if it is a single page. */
export function* runs(segment: Segment, checkpoint: number, bytesMax: number): Generator<Run> {
  let entries: PageEntry[] = [];
  let start = 0;
  let end = 0;
  for (const entry of segment.pages) {
    if (!livesAt(entry, checkpoint)) continue;
    const entryEnd = entry.offset + frameBytes(entry);
    const fits = entryEnd - start <= bytesMax && entry.offset - end <= gapBytesMax;
    if (entries.length > 0 && !fits) {
      yield { entries, start, end };
      entries = [];
    }
    if (entries.length === 0) start = entry.offset;
    entries.push(entry);
    end = entryEnd;
  }
  if (entries.length > 0) yield { entries, start, end };
}

/** @throws StorageError `KIWI_CHECKPOINT_CORRUPT`, `KIWI_STORAGE_READ_FAILED` */
export async function readRange(
  file: ReadableFile,
  path: string,
  target: Buffer,
  start: number,
): Promise<void> {
  const filled = await rereading(() => file.read(target, start)).catch((error: unknown) => {
    throw readError(path, error);
  });
  if (filled < target.length) {
    throw corruptError(path, `it ends after ${start + filled} bytes`, { offset: start + filled });
  }
}

async function readRun(
  file: ReadableFile,
  path: string,
  { entries, start }: Run,
  bytes: Buffer,
): Promise<readonly CheckpointPage[]> {
  await readRange(file, path, bytes, start);
  return entries.map((entry) => ({
    key: entry.key,
    data: verifiedData(entry, bytes, entry.offset - start, path),
  }));
}

/**
 * The data of the page whose frame is at this offset of `bytes`.
 *
 * @throws StorageError `KIWI_CHECKPOINT_CORRUPT`
 */
export function verifiedData(
  entry: PageEntry,
  bytes: Buffer,
  offset: number,
  path: string,
): Buffer {
  const content = bytes.subarray(offset + frameHeadBytes, offset + frameBytes(entry));
  if (!hasHeadOf(entry, bytes, offset) || checksum(content) !== entry.crc) {
    throw damagedPageError(entry, path);
  }
  return content.subarray(entry.keyBytes);
}

/** Whether the frame at this offset of `bytes` begins as the manifest says. */
export function hasHeadOf(entry: PageEntry, bytes: Buffer, offset: number): boolean {
  const { crc, keyBytes, dataBytes } = readFrameHead(bytes, offset);
  return crc === entry.crc && keyBytes === entry.keyBytes && dataBytes === entry.dataBytes;
}

export function damagedPageError({ key, offset }: PageEntry, path: string): StorageError {
  const what = `page "${key}" at offset ${offset} does not match its checksum`;
  return corruptError(path, what, { offset, page: key });
}
