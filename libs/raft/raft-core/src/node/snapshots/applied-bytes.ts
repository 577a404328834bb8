import type { Entry, LogIndex } from '../../core/types.ts';

/** Size added per entry to that of its data. */
const entryOverheadBytes = 64;
/** Number of marks per `trailingBytes`, which determines the precision. */
const marksPerTrail = 16;

interface Mark {
  readonly index: LogIndex;
  /** Number of bytes applied in this run up to here. */
  readonly bytes: number;
}

/**
 * Counts the size of applied entries, to determine when a snapshot is due and how much of the log
 * may be removed after it.
 */
export class AppliedBytes {
  readonly #trailingBytes: number;
  /** The marks are in ascending order. */
  #marks: Mark[];
  #bytes = 0;
  #snapshotBytes = 0;
  #appliedIndex: LogIndex;

  /**
   * @param snapshotIndex index of the snapshot found at the start. Nothing before it counts as
   *   trailing, because its size is not known.
   * @param sinceSnapshot number of bytes already applied since then
   */
  constructor(snapshotIndex: LogIndex, trailingBytes: number, sinceSnapshot = 0) {
    this.#trailingBytes = trailingBytes;
    this.#bytes = sinceSnapshot;
    this.#marks = [{ index: snapshotIndex, bytes: -Infinity }];
    this.#appliedIndex = snapshotIndex;
  }

  /** Bytes applied since the newest snapshot. */
  get sinceSnapshot(): number {
    return this.#bytes - this.#snapshotBytes;
  }

  /** All bytes so far. */
  get total(): number {
    return this.#bytes;
  }

  /** Number of log positions that are remembered. */
  get marks(): number {
    return this.#marks.length;
  }

  applied(entries: readonly Entry[]): void {
    for (const { index, data } of entries) {
      this.#bytes += data.byteLength + entryOverheadBytes;
      this.#appliedIndex = index;
    }
    if (this.#trailingBytes === 0) return;
    const last = this.#marks[this.#marks.length - 1]?.bytes ?? 0;
    if (this.#bytes - last < this.#trailingBytes / marksPerTrail) return;
    this.#marks.push({ index: this.#appliedIndex, bytes: this.#bytes });
  }

  /**
   * A snapshot started at `totalBytes` is durable. Returns the index up to which entries may be
   * removed.
   */
  saved(index: LogIndex, totalBytes: number): LogIndex {
    this.#snapshotBytes = Math.max(this.#snapshotBytes, totalBytes);
    if (this.#trailingBytes === 0) return index;
    const bytesMax = this.#bytes - this.#trailingBytes;
    const past = this.#marks.findLastIndex((mark) => mark.index <= index && mark.bytes <= bytesMax);
    if (past > 0) this.#marks.splice(0, past);
    return past < 0 ? 0 : (this.#marks[0]?.index ?? 0);
  }

  /** A peer's snapshot has replaced the state. */
  installed(index: LogIndex): void {
    this.#appliedIndex = index;
    this.#snapshotBytes = this.#bytes;
    this.#marks = [{ index, bytes: -Infinity }];
  }
}
