import { crc32 } from 'node:zlib';
import type { StorageError } from '@kiwi/kernel';
import { writeError } from '../database/storage-errors.ts';
import { GroupCommit } from '../log/group-commit.ts';
import { FrameEncoder } from './frame-encoder.ts';
import type { LogChange } from './log-change.ts';
import type { LogReplay } from './log-replay.ts';
import {
  encodeSegmentHeader,
  nameOfSegment,
  segmentFormat,
  segmentHeaderBytes,
} from './segment.ts';
import type { SegmentDisk, SegmentFile } from './segment-disk.ts';
import type { SegmentPool } from './segment-pool.ts';
import type { SegmentScan } from './segment-scan.ts';

/** The content of a frame. */
interface FrameContent {
  readonly changes: LogChange[];
  readonly data: Uint8Array[];
  dataBytes: number;
}

/**
 * Frames up to this length are written synchronously, because copying them takes less time than the
 * thread pool.
 */
const writeNowBytesMax = 256 * 1024;

/** With a higher average length, syncs no longer dominate the cost of writing. */
const bulkFrameBytesMin = 64 * 1024;

/** The position for the next frame. */
interface WritePlace {
  readonly file: SegmentFile;
  /** The CRC-32 of the segment's salt. */
  readonly seed: number;
  readonly number: number;
  readonly capacity: number;
  /** Sequence number of the segment's first frame. */
  readonly firstSequence: number;
  offset: number;
}

export interface SegmentWriterOptions {
  readonly directory: string;
  readonly pool: SegmentPool;
  readonly replay: LogReplay;
  /** Null: the next frame starts the first segment. */
  readonly place: WritePlace | null;
  /** Sequence number of the next frame. */
  readonly sequence: number;
  readonly release: string;
  readonly newSalt: () => Buffer;
  /** Size of the next segment, given that of the last one (0: none). */
  readonly capacityAfter: (capacity: number) => number;
  /** Called when a segment has its first frame on the disk. */
  readonly onBegun: (number: number) => void;
}

/**
 * Writes frames one after another with group commit. Each frame is durable before the next one is
 * started. Writes that arrive in the meantime share the next frame.
 */
export class SegmentWriter {
  readonly #options: SegmentWriterOptions;
  readonly #encoder = new FrameEncoder(writeNowBytesMax);
  #place: WritePlace | null;
  #sequence: number;
  readonly #groups: GroupCommit<FrameContent>;

  constructor(options: SegmentWriterOptions) {
    this.#options = options;
    this.#place = options.place;
    this.#sequence = options.sequence;
    this.#groups = new GroupCommit<FrameContent>({
      empty: () => ({ changes: [], data: [], dataBytes: 0 }),
      write: (content) => this.#write(content),
      failure: (cause) => writeError(options.directory, cause),
    });
  }

  /** The error that stopped all writes, if any. */
  get failure(): StorageError | null {
    return this.#groups.failure;
  }

  /**
   * Writes everything or nothing. This write and everything enqueued before is on stable storage
   * when the promise resolves.
   */
  enqueue(changes: readonly LogChange[], data: readonly Uint8Array[] = []): Promise<void> {
    let dataBytes = 0;
    for (const { length } of data) dataBytes += length;
    return this.#groups.enqueue(dataBytes, (content) => {
      for (const change of changes) content.changes.push(change);
      for (const bytes of data) content.data.push(bytes);
      content.dataBytes += dataBytes;
    });
  }

  /** Resolves when everything enqueued so far is written or has failed. */
  settled(): Promise<void> {
    return this.#groups.settled();
  }

  /** Call it when everything has settled. */
  async close(): Promise<void> {
    await this.#place?.file.close();
    this.#place = null;
  }

  #write(content: FrameContent): Promise<void> {
    const place = this.#place;
    // The length of a frame is the same in any segment.
    const bytes = this.#encode(place?.seed ?? 0, content);
    if (place === null || !fits(place, bytes)) {
      return this.#beginSegment(bytes).then(() => this.#write(content));
    }
    return this.#store(place, content, bytes).then(() => {
      this.#stored(place, content, bytes);
      if (place.offset > place.capacity / 2) this.#prepareAfter(place);
    });
  }

  /** Begins the next frame, and returns its length. */
  #encode(seed: number, { changes, dataBytes }: FrameContent): number {
    return this.#encoder.begin(seed, this.#sequence, changes, dataBytes);
  }

  /** Writes and syncs the frame that was encoded last. */
  #store({ file, offset }: WritePlace, { data }: FrameContent, bytes: number): Promise<void> {
    if (bytes > writeNowBytesMax || file.isBlocking === true) {
      const head = this.#encoder.finish([]).slice();
      return file.writeParts([head, ...data], offset).then(() => file.sync());
    }
    file.writeNow(this.#encoder.finish(data), offset);
    return file.sync();
  }

  #stored(place: WritePlace, { changes }: FrameContent, bytes: number): void {
    this.#options.replay.frame(changes, place.offset);
    this.#sequence++;
    place.offset += bytes;
  }

  #prepareAfter(place: WritePlace): void {
    const { pool, capacityAfter } = this.#options;
    if (pool.isPreparing) return;
    const frameBytes = place.offset / (this.#sequence - place.firstSequence);
    pool.prepare(place.number + 1, capacityAfter(place.capacity), frameBytes >= bulkFrameBytesMin);
  }

  /**
   * Starts a new segment with room for a frame of this size. Its first frame is made durable before
   * the next one, so that a crash can tear only one frame.
   */
  async #beginSegment(frameBytes: number): Promise<void> {
    const { pool, replay, release, newSalt, capacityAfter, onBegun } = this.#options;
    const beginning = { changes: [replay.state.segmentBeginning()], data: [], dataBytes: 0 };
    const salt = newSalt();
    const seed = crc32(salt);
    const bytes = this.#encode(seed, beginning);
    const before = this.#place;
    const capacityMin = segmentHeaderBytes + bytes + frameBytes;
    const wanted = Math.max(capacityMin, capacityAfter(before?.capacity ?? 0));
    const { number, file, capacity } = await pool.take((before?.number ?? 0) + 1, wanted);
    const firstSequence = this.#sequence;
    const place = { file, seed, number, capacity, firstSequence, offset: segmentHeaderBytes };
    this.#place = place;
    await before?.file.close();
    const header = { format: segmentFormat, release, number, firstSequence, salt };
    await file.write(encodeSegmentHeader(header), 0);
    replay.begin({ name: nameOfSegment(number), header, capacity, lastIndex: 0 });
    await this.#store(place, beginning, bytes);
    this.#stored(place, beginning, bytes);
    onBegun(number);
  }
}

function fits({ offset, capacity }: WritePlace, bytes: number): boolean {
  return offset + bytes <= capacity;
}

/**
 * Prepares an existing log for further writes. Null when it is empty. Writes the last frame and its
 * segment's header again. They may not be durable, because their process died or the disk failed,
 * and a sync alone would not restore data that the operating system has dropped. All earlier frames
 * were durable before this one was started.
 */
export async function reopenLastSegment(
  disk: SegmentDisk,
  { replay, lastFrame }: SegmentScan,
): Promise<WritePlace | null> {
  const segment = replay.segments.at(-1);
  if (segment === undefined || lastFrame === null) return null;
  const { header, capacity } = segment;
  const file = await disk.open(segment.name);
  try {
    const bytes = Buffer.allocUnsafe(lastFrame.bytes);
    await file.read(bytes, lastFrame.offset);
    await file.write(encodeSegmentHeader(header), 0);
    await file.write(bytes, lastFrame.offset);
    await file.sync();
    await disk.syncNames();
  } catch (error) {
    await file.close();
    throw error;
  }
  const { number, salt, firstSequence } = header;
  const offset = lastFrame.offset + lastFrame.bytes;
  return { file, seed: crc32(salt), number, capacity, firstSequence, offset };
}
