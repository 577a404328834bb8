import { encodeFileHeader } from '../format/file-header.ts';
import {
  checkPageData,
  encodePageKey,
  frameHeadBytes,
  pageChecksum,
  writeFrameHead,
} from '../format/page-frame.ts';
import type { FrameHead } from '../format/page-frame.ts';
import { BlockPool, SequentialFileWriter } from '../files/sequential-file-writer.ts';
import { WriteQueue } from '../files/write-queue.ts';
import { separableBytes } from '../limits.ts';
import type { StorageCore } from '../storage-core.ts';
import { Segment } from './segment.ts';
import type { PageEntry } from './segment.ts';

/**
 * The data of a large page begins at a multiple of the disk's block size. So a small range of it
 * can be read with one block.
 */
const alignedPageBytesMin = 128 * 1024;
const gap = new Uint8Array(4096);

/** A checkpoint takes over the blocks of the last one, unless they have been collected. */
const lastPools = new WeakMap<StorageCore, WeakRef<BlockPool>>();

/** Writes pages into new segments, which can be discarded until a manifest refers to them. */
export class PageWriter {
  readonly #core: StorageCore;
  readonly #queue: WriteQueue;
  readonly #blocks: BlockPool;
  readonly #written: { readonly segment: Segment; readonly file: SequentialFileWriter }[] = [];
  readonly #head = Buffer.alloc(frameHeadBytes);
  #separates = false;

  constructor(core: StorageCore) {
    this.#core = core;
    this.#queue = new WriteQueue(2 * core.limits.blockBytes);
    this.#blocks = lastPools.get(core)?.deref() ?? new BlockPool(core.limits.blockBytes);
    lastPools.set(core, new WeakRef(this.#blocks));
  }

  /** Bytes of the segments so far. */
  get bytes(): number {
    return this.#written.reduce((sum, { file }) => sum + file.bytes, 0);
  }

  /**
   * Copies the page. Check `room` before the next one.
   *
   * @throws StorageError `KIWI_CHECKPOINT_LIMIT`; `KIWI_STORAGE_WRITE_FAILED` if an earlier write
   *   failed
   */
  put(key: string, data: Uint8Array): PageEntry {
    const { limits } = this.#core;
    const keyBytes = encodePageKey(key, limits);
    checkPageData(key, data, limits);
    const crc = pageChecksum(keyBytes, data);
    const head: FrameHead = { crc, keyBytes: keyBytes.length, dataBytes: data.length };
    const { segment, file } = this.#open();
    if (data.length >= alignedPageBytesMin) {
      const dataAt = file.bytes + frameHeadBytes + keyBytes.length;
      file.append(gap.subarray(0, -dataAt & (gap.length - 1)));
    }
    const entry = segment.add(key, file.bytes, head);
    writeFrameHead(this.#head, 0, head);
    file.append(this.#head);
    file.append(keyBytes);
    file.append(data);
    segment.bytes = file.bytes;
    return entry;
  }

  /** Makes the next page begin a new segment, unless the present one is too small. */
  separate(): void {
    this.#separates = true;
  }

  /** null if there is room for the next page. Rejects if a write failed. */
  backpressure(): Promise<void> | null {
    return this.#queue.backpressure();
  }

  /** Resolves with the segments when they are durable. */
  async finish(): Promise<readonly Segment[]> {
    this.#written.at(-1)?.file.finish();
    await this.#queue.drained();
    return this.#written.map(({ segment }) => segment);
  }

  /** Removes everything that was written. */
  async discard(reason: unknown): Promise<void> {
    await this.#queue.stop(reason);
    for (const { file } of this.#written) await file.discard();
  }

  #open(): { readonly segment: Segment; readonly file: SequentialFileWriter } {
    const last = this.#written.at(-1);
    const { limits, files, release } = this.#core;
    const bytesMax = this.#separates ? separableBytes(limits) : limits.segmentBytesMax;
    this.#separates = false;
    if (last !== undefined && last.file.bytes < bytesMax) return last;
    last?.file.finish();
    const segment = new Segment(this.#core.takeSegmentNumber());
    const file = new SequentialFileWriter({
      name: segment.name,
      files,
      queue: this.#queue,
      blocks: this.#blocks,
      limits,
    });
    file.append(encodeFileHeader('segment', { release, number: segment.number }));
    const next = { segment, file };
    this.#written.push(next);
    return next;
  }
}
