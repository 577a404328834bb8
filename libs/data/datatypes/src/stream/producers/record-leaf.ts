import { IdLeaf } from '../id-leaf.ts';
import type { StreamId } from '../stream-id.ts';
import { recordsKind, writeStreamId } from '../stream-part.ts';
import type { StreamHeader, StreamPart } from '../stream-part.ts';

/** Says which entry a message of an idempotent producer became. */
export interface MessageRecord {
  readonly producer: string;
  /** The name that the producer gave the message, or a hash of its content. */
  readonly message: string;
  readonly id: StreamId;
  /** The record's number in its stream. It is never reused. */
  readonly number: number;
}

/** Records are ordered by the time of their entries, which decides when they expire. */
export function keyOfRecord({ id, number }: MessageRecord): StreamId {
  return { ms: id.ms, seq: number };
}

/** A run of records in the order of their keys. */
export class RecordLeaf extends IdLeaf implements StreamPart {
  header: StreamHeader | null = null;
  readonly records: MessageRecord[] = [];

  insertRecord(offset: number, record: MessageRecord): void {
    this.insert(offset, keyOfRecord(record));
    this.records.splice(offset, 0, record);
  }

  override remove(offset: number): void {
    super.remove(offset);
    this.records.splice(offset, 1);
  }

  override fresh(): RecordLeaf {
    return new RecordLeaf();
  }

  override moveFrom(offset: number, target: RecordLeaf): void {
    super.moveFrom(offset, target);
    target.records.push(...this.records.splice(offset));
  }

  writeContent(content: (number | string)[]): void {
    content.push(recordsKind, this.nextNumber, this.size);
    for (const { producer, message, id, number } of this.records) {
      content.push(producer, message, number);
      writeStreamId(id, content);
    }
  }

  /** A separate leaf with the same content and number, to be restored. */
  copy(): RecordLeaf {
    const leaf = new RecordLeaf();
    leaf.index = this.index;
    leaf.storedNext = this.nextNumber;
    for (const record of this.records) leaf.insertRecord(leaf.size, record);
    return leaf;
  }
}
