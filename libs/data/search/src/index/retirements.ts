import { Column } from '../tables/column.ts';

/** More documents than an index can have. The queue begins again at this index. */
const ringLength = 0x800_0000;

/** The moment of a view, as the number of documents that were retired before it. */
interface Pin {
  readonly retired: number;
}

/** The queue of replaced documents. Each waits until every view that sees it is released. */
export class Retirements {
  private readonly queue = new Column();
  /** The oldest first. */
  private readonly pins = new Set<Pin>();
  private first = 0;
  private end = 0;

  get bytes(): number {
    return 300 + this.queue.bytes;
  }

  get isPinned(): boolean {
    return this.pins.size > 0;
  }

  /** Whether `take` has a document. */
  get hasUnseen(): boolean {
    if (this.first === this.end) return false;
    for (const oldest of this.pins) return this.first < oldest.retired;
    return true;
  }

  pin(): Pin {
    const pin = { retired: this.end };
    this.pins.add(pin);
    return pin;
  }

  /** Returns whether it was still pinned. */
  unpin(pin: Pin): boolean {
    return this.pins.delete(pin);
  }

  add(document: number): void {
    if (this.first === this.end && !this.isPinned) this.first = this.end = 0;
    this.queue.set(this.end++ % ringLength, document);
  }

  /** Removes the oldest document, which no view may see. */
  take(): number {
    const index = this.first++ % ringLength;
    const document = this.queue.get(index);
    this.queue.set(index, 0);
    return document;
  }

  hasAnySince(pin: Pin): boolean {
    return this.end > pin.retired;
  }

  /** The documents that have been retired since a pin, up to now. */
  *since(pin: Pin): Generator<number, void, undefined> {
    for (let at = pin.retired, { end } = this; at < end; at++)
      yield this.queue.get(at % ringLength);
  }
}
