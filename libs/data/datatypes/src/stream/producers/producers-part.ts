import { producersKind } from '../stream-part.ts';
import type { StreamHeader, StreamPart } from '../stream-part.ts';

/** How long and how many messages a stream remembers of each producer. */
export interface Retention {
  readonly seconds: number;
  readonly recordsPerProducer: number;
}

/** Redis's `stream-idmp-duration` and `stream-idmp-maxsize`. */
export const defaultRetention: Retention = { seconds: 100, recordsPerProducer: 100 };
export const longestRetention: Retention = { seconds: 86_400, recordsPerProducer: 10_000 };

/** The stored data of a stream's producers without their records. */
export class ProducersPart implements StreamPart {
  index = 0;
  epoch = 0;
  captured: readonly unknown[] | null = null;
  header: StreamHeader | null = null;
  retention = defaultRetention;
  /** The number of messages ever recorded. */
  added = 0;
  /** The number of messages that came again. */
  duplicates = 0;
  /** The number of the next record. */
  nextRecord = 0;

  writeContent(content: (number | string)[]): void {
    const { seconds, recordsPerProducer } = this.retention;
    content.push(producersKind, seconds, recordsPerProducer);
    content.push(this.added, this.duplicates, this.nextRecord);
  }

  /** A separate part with the same content and number, to be restored. */
  copy(): ProducersPart {
    const { index, retention, added, duplicates, nextRecord } = this;
    return Object.assign(new ProducersPart(), { index, retention, added, duplicates, nextRecord });
  }
}
