import type { PageRow, PositionRow, RunRow } from '../format/catalog.ts';
import type { RunLimits } from '../limits.ts';
import type { PageLocation } from '../ports.ts';
import type { PlaceRange } from '../writing/discarded-ranges.ts';

/** What the thread starts with. Each buffer belongs to one side at a time. */
export interface CompactionData {
  readonly limits: RunLimits;
  /** Carries records of the memtable to the thread, as a block without a checksum. */
  readonly changes: SharedArrayBuffer;
  /** Carries a new page, or a piece of one, from the thread. */
  readonly page: SharedArrayBuffer;
}

/** A `Merge` as plain data. */
export interface MergeOrder {
  readonly kind: 'merge';
  readonly runs: RunRow[];
  readonly locations: ReadonlyMap<string, PageLocation>;
  readonly from: PositionRow;
  readonly discarded: readonly PlaceRange[];
  readonly older: readonly [first: number, last: number];
  readonly nextPage: number;
}

export interface Changes {
  readonly kind: 'changes';
  readonly length: number;
  readonly isLast: boolean;
}

export type ToThread = MergeOrder | Changes | { readonly kind: 'pageTaken' };

export type FromThread =
  | { readonly kind: 'changesTaken' }
  | { readonly kind: 'page'; readonly name: string; readonly length: number }
  | { readonly kind: 'summary'; readonly page: PageRow; readonly bytes: Uint8Array }
  | { readonly kind: 'merged'; readonly bytesRead: number };

/** Keeps messages until their one reader asks for them. */
export class Inbox<Message> {
  readonly #messages: Message[] = [];
  #wake: (() => void) | null = null;

  add(message: Message): void {
    this.#messages.push(message);
    this.#wake?.();
  }

  async take(): Promise<Message> {
    if (this.#messages.length === 0) await new Promise<void>((wake) => (this.#wake = wake));
    return this.#messages.shift() as Message;
  }
}
