import { BlockReader, recordHeadBytesMax, writeRecord } from '../format/block.ts';
import { checksumBytes } from '../format/checksum.ts';
import { allocate, bytesIn } from '../records/bytes.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { Cursor, Step } from '../records/merger.ts';
import { RecordView } from '../records/record-view.ts';
import type { MergeHost } from '../writing/run-merger.ts';
import type { Changes } from './messages.ts';

/** The records between two looks at the pace. */
const strideRecords = 256;

/** Copies the records of a memtable into shared memory, as many as fit at a time. */
export class ChangeWriter {
  readonly #cursor: Cursor;
  readonly #bytes: Latin1Buffer;
  #step: Step;
  #length = 0;
  #place = 0;

  /** @param memory has room for the largest record */
  constructor(cursor: Cursor, memory: SharedArrayBuffer) {
    this.#cursor = cursor;
    this.#bytes = bytesIn(memory);
    this.#step = cursor.next();
  }

  async fill({ pace, check }: MergeHost): Promise<Changes> {
    this.#length = this.#place = 0;
    while (this.#copy()) {
      if (pace.over) await pace.yield();
      check();
    }
    return { kind: 'changes', length: this.#length, isLast: this.#step === 'end' };
  }

  /** Tells whether more records may follow. */
  #copy(): boolean {
    const { record } = this.#cursor;
    for (let count = 0; count < strideRecords; count++) {
      const end = this.#length + recordHeadBytesMax + record.to - record.keyFrom;
      if (this.#step === 'end' || end > this.#bytes.length) return false;
      this.#length = writeRecord(this.#bytes, this.#length, record, this.#place);
      this.#place = record.place;
      this.#step = this.#cursor.next();
    }
    return true;
  }
}

/** Walks over those records on the thread. It works on a copy, while the next ones are written. */
export class ChangeCursor implements Cursor {
  readonly record = new RecordView();
  /** Whether it needs `take` before the next step. */
  isStalled = false;
  readonly #shared: Latin1Buffer;
  readonly #bytes: Latin1Buffer;
  readonly #reader = new BlockReader();
  #isLast = false;

  constructor(memory: SharedArrayBuffer) {
    this.#shared = bytesIn(memory);
    this.#bytes = allocate(memory.byteLength);
  }

  take({ length, isLast }: Changes): void {
    this.#shared.copy(this.#bytes, 0, 0, length);
    this.#reader.open(this.#bytes, 0, length + checksumBytes);
    this.#isLast = isLast;
    this.isStalled = false;
  }

  next(): Step {
    if (this.#reader.next(this.record)) return 'record';
    this.isStalled = !this.#isLast;
    return this.#isLast ? 'end' : 'stalled';
  }
}
