import { recordHeadBytesMax, writePadding, writeRecord } from '../format/block.ts';
import { checksumBytes, seal, seedOf } from '../format/checksum.ts';
import { Page } from '../format/page.ts';
import { separatorKeyLength } from '../format/separator.ts';
import {
  fingerprintOf,
  pageRecordsMax,
  Summary,
  summaryBytesOf,
  writeSummary,
} from '../format/summary.ts';
import type { BlockStart } from '../format/summary.ts';
import { pieceBytesOf } from '../limits.ts';
import type { RunLimits } from '../limits.ts';
import type { Pace, PageSink } from '../ports.ts';
import { allocate, noBytes } from '../records/bytes.ts';
import type { Merger, Step } from '../records/merger.ts';
import { beforeAll, lastingPosition, RecordView } from '../records/record-view.ts';
import type { Position } from '../records/record-view.ts';

/** The work between two looks at the pace, which reads a clock. A record counts 256 bytes more. */
const strideBytes = 64 * 1024;

/** The records for one run. */
export interface RunInput {
  readonly records: Merger;
  /** Loads what the records have stalled on. */
  readonly load?: () => Promise<void>;
  /** The places that older runs cover. A tombstone elsewhere hides nothing and is left out. */
  readonly older?: readonly [first: number, last: number];
  /** The last record of the run that this input continues. */
  readonly after?: Position;
}

/** Writes runs into a sink, in slices. */
export class RunOutput {
  readonly #writer: RunWriter;
  readonly #sink: PageSink;
  readonly #pace: Pace;
  readonly #onPage: (summary: Summary) => void;
  readonly #check: () => void;

  constructor(options: {
    readonly limits: RunLimits;
    readonly numbers: { nextPage: number };
    readonly sink: PageSink;
    readonly pace: Pace;
    readonly onPage?: (summary: Summary) => void;
    /** Throws if the records must no longer be read. */
    readonly check?: () => void;
  }) {
    this.#writer = new RunWriter(options.limits, options.numbers);
    this.#sink = options.sink;
    this.#pace = options.pace;
    this.#onPage = options.onPage ?? (() => undefined);
    this.#check = options.check ?? (() => undefined);
  }

  /** Returns the pages, or none if no record is left. */
  async write({ records, load, older, after }: RunInput): Promise<Page[]> {
    const writer = this.#writer;
    const pages: Page[] = [];
    const [first, last] = older ?? [Infinity, -Infinity];
    writer.begin(after);
    for (let step: Step = 'record'; step !== 'end';) {
      this.#check();
      step = this.#copy(records, first, last);
      if (writer.isFull || (step === 'end' && !writer.isEmpty)) {
        const { summary, bytes } = writer.endPage();
        pages.push(summary.page);
        this.#onPage(summary);
        await this.put(summary.page, bytes);
      }
      if (step === 'stalled') await load?.();
      if (this.#pace.over) await this.#pace.yield();
    }
    return pages;
  }

  /** Stores the bytes of a page, in pieces if it is huge. */
  async put(page: Page, bytes: Uint8Array): Promise<void> {
    for (let at = 0; at < bytes.length; at += page.pieceBytes) {
      if (this.#pace.over) await this.#pace.yield();
      await this.#sink.put(page.nameAt(at), bytes.subarray(at, at + page.pieceBytes));
    }
  }

  #copy(records: Merger, first: number, last: number): Step {
    const writer = this.#writer;
    for (let work = 0; work < strideBytes && !writer.isFull;) {
      const step = records.next();
      if (step !== 'record') return step;
      const { record } = records;
      if (!record.isTombstone || (record.place >= first && record.place <= last))
        writer.add(record);
      work += 256 + record.to - record.keyFrom;
    }
    return 'record';
  }
}

/** Padding takes at most this share of a block. */
const paddingShareMax = 1 / 8;

/** A finished page. Its bytes are valid until the next record is added. */
interface PageImage {
  readonly summary: Summary;
  readonly bytes: Uint8Array;
}

/** Encodes ascending records as the pages of one run after another, in one reused buffer. */
class RunWriter {
  readonly #limits: RunLimits;
  readonly #numbers: { nextPage: number };
  readonly #fingerprints = new Uint16Array(pageRecordsMax);
  /** Place and key of the last record. */
  readonly #last = new RecordView();
  #bytes = noBytes;
  #at = 0;
  #blocks: BlockStart[] = [];
  /** Where the open block begins, or -1. */
  #blockAt = -1;
  #records = 0;
  #tombstones = 0;

  /** @param numbers the counter of page numbers, which only one writer may use at a time */
  constructor(limits: RunLimits, numbers: { nextPage: number }) {
    this.#limits = limits;
    this.#numbers = numbers;
  }

  get isEmpty(): boolean {
    return this.#records === 0;
  }

  /** Whether `endPage` must come before the next record. */
  get isFull(): boolean {
    return this.#at >= this.#limits.pageBytes || this.#records === pageRecordsMax;
  }

  /** Begins a run, or continues one behind its last record. */
  begin(last: Position = beforeAll): void {
    Object.assign(this.#last, last);
  }

  add(record: Position): void {
    const last = this.#last;
    const bytesMax = recordHeadBytesMax + record.to - record.keyFrom + checksumBytes;
    if (this.#at + bytesMax - this.#blockAt > this.#limits.blockBytes) {
      this.#padBlock();
      this.#endBlock();
    }
    this.#reserve(bytesMax);
    const isFirst = this.#blockAt < 0;
    if (isFirst) this.#beginBlock(record);
    this.#at = writeRecord(this.#bytes, this.#at, record, isFirst ? 0 : last.place);
    const { fingerprint } = record;
    this.#fingerprints[this.#records++] = fingerprint < 0 ? fingerprintOf(record) : fingerprint;
    if (record.isTombstone) this.#tombstones++;
    last.place = record.place;
    last.bytes = this.#bytes;
    last.from = this.#at - (record.to - record.from);
    last.keyFrom = last.from - record.keyLength;
  }

  endPage(): PageImage {
    this.#endBlock();
    const blocks = this.#blocks;
    const first = blocks[0] as BlockStart;
    const summary = allocate(summaryBytesOf(blocks, this.#records));
    const page = new Page({
      number: this.#numbers.nextPage,
      bytes: this.#at + summary.length,
      pieceBytes: pieceBytesOf(this.#limits),
      summaryAt: this.#at,
      blocks: blocks.length,
      records: this.#records,
      tombstones: this.#tombstones,
      lastPlace: this.#last.place,
      separator: lastingPosition(first.place, first.separatorKey),
    });
    this.#numbers.nextPage += page.names().length;
    writeSummary(summary, page, blocks, this.#fingerprints);
    this.#reserve(summary.length);
    this.#bytes.set(summary, this.#at);
    const bytes = this.#bytes.subarray(0, page.bytes);
    // The next page takes its separator from the last key before it overwrites the buffer.
    if (page.bytes > page.pieceBytes) this.#bytes = noBytes;
    this.#blocks = [];
    this.#at = this.#records = this.#tombstones = 0;
    return { summary: new Summary(page, summary), bytes };
  }

  #beginBlock(record: Position): void {
    const { place, bytes, keyFrom } = record;
    const length = separatorKeyLength(this.#last, record);
    const separatorKey = length === 0 ? '' : bytes.latin1Slice(keyFrom, keyFrom + length);
    this.#blocks.push({ place, separatorKey, offset: this.#at, firstRecord: this.#records });
    this.#blockAt = this.#at;
  }

  /** A block that begins at a multiple of its size takes one read of the disk, and not two. */
  #padBlock(): void {
    const { blockBytes } = this.#limits;
    const end = Math.ceil((this.#at + checksumBytes) / blockBytes) * blockBytes - checksumBytes;
    if (this.#blockAt < 0 || end - this.#at > blockBytes * paddingShareMax) return;
    this.#reserve(end - this.#at + checksumBytes);
    writePadding(this.#bytes, this.#at, end);
    this.#at = end;
  }

  #endBlock(): void {
    if (this.#blockAt < 0) return;
    const seed = seedOf(this.#numbers.nextPage, this.#blocks.length - 1);
    this.#at = seal(this.#bytes, this.#blockAt, this.#at, seed);
    this.#blockAt = -1;
  }

  #reserve(bytes: number): void {
    const needed = this.#at + bytes;
    if (needed <= this.#bytes.length) return;
    // Each step leaves garbage, so a page that is not small gets its full size at once. The
    // headroom is for the summary, so that a huge record is not copied a second time.
    const { pageBytes } = this.#limits;
    const fullBytes = Math.ceil(Math.max(needed, pageBytes) + pageBytes / 8);
    const larger = allocate(needed < pageBytes / 32 ? 4 * needed : fullBytes);
    this.#bytes.copy(larger, 0, 0, this.#at);
    this.#bytes = larger;
  }
}
