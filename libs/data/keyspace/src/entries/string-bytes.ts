import type { Latin1Buffer } from '../arena/bytes.ts';
import type { Entries } from './entries.ts';
import { valueLength, valueStart } from './entry.ts';

/**
 * A string where it lies in the arena. It is valid only until the next use of the keyspace, which
 * may overwrite or move these bytes.
 */
export class StringBytes {
  readonly bytes: Latin1Buffer;
  readonly view: DataView;
  readonly from: number;
  readonly to: number;
  readonly length: number;

  constructor(entries: Entries, slab: number, at: number) {
    const bytes = entries.bytes[slab] as Latin1Buffer;
    this.bytes = bytes;
    this.view = entries.views[slab] as DataView;
    this.from = valueStart(bytes, at);
    this.length = valueLength(bytes, at);
    this.to = this.from + this.length;
  }
}
