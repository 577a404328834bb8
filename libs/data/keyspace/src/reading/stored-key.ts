import type { PageSource } from '@kiwi/runs';
import type { Value } from '../value.ts';
import type { LargeValue } from './large-value.ts';

/** The pages of a checkpoint, for reads by name. */
export interface NamedPages extends PageSource {
  names(): Iterable<string>;
  has(page: string): boolean;
  /** The whole page, verified. */
  readPage(page: string): Promise<Uint8Array>;
}

/** A key of a checkpoint. */
export interface StoredKey {
  readonly database: number;
  readonly key: string;
  readonly deadlineMs: number | null;
  readonly value: Value | LargeValue;
}

export type KeyBatches = AsyncGenerator<readonly StoredKey[], void, undefined>;
