import type { LogIndex } from '@kiwi/raft-core';
import { entryKey, hardStateKey, isEntryKey, numberOfKey, recordKey } from '../database/keys.ts';
import type { BatchWriter } from '../database/batch-writer.ts';
import { bytesOnDisk, reclaim } from '../database/log-database.ts';
import type { LogDatabase, LogOperation } from '../database/log-database.ts';

/** Deletions per batch, few enough not to delay the writes in between. */
const chunkEntries = 256;

/**
 * Deletes entries before the log's first index, in small steps between the writes. The new start of
 * the log is recorded first. So a crash in between leaves garbage, which the next start removes,
 * but never a gap.
 */
export class PrefixRemover {
  readonly #database: LogDatabase;
  readonly #writer: BatchWriter;
  /** Entries up to here are deleted, or their deletion is in progress. */
  #removedTo: LogIndex;
  #compactedIndex: LogIndex;

  constructor(
    database: LogDatabase,
    writer: BatchWriter,
    state: { readonly removedTo: LogIndex; readonly compactedIndex: LogIndex },
  ) {
    this.#database = database;
    this.#writer = writer;
    this.#removedTo = state.removedTo;
    this.#compactedIndex = state.compactedIndex;
  }

  get removedTo(): LogIndex {
    return this.#removedTo;
  }

  /**
   * The log now begins after `index`. It may also move back, if nothing is stored from there on.
   */
  moveTo(index: LogIndex): void {
    this.#compactedIndex = index;
    this.#removedTo = Math.min(this.#removedTo, index);
  }

  /** Deletes all remaining entries. Call it when the new start is recorded. */
  async run(): Promise<void> {
    while (this.#removedTo < this.#compactedIndex) {
      const removedTo = this.#removedTo;
      const compactedIndex = this.#compactedIndex;
      const from = await this.#firstStored(removedTo + 1, compactedIndex);
      // The start has moved in the meantime, possibly to before the entries that were found.
      if (removedTo !== this.#removedTo || compactedIndex !== this.#compactedIndex) continue;
      this.#removedTo = Math.min((from ?? compactedIndex) + chunkEntries - 1, compactedIndex);
      if (from !== null) await this.#remove(from, this.#removedTo);
    }
  }

  /** Looked up in the database, because a snapshot may have left a gap of any length. */
  async #firstStored(from: LogIndex, to: LogIndex): Promise<LogIndex | null> {
    const range = { gte: entryKey(from), lte: entryKey(to) };
    for await (const key of this.#database.keys(range)) {
      if (isEntryKey(key)) return numberOfKey(key);
    }
    return null;
  }

  #remove(from: LogIndex, to: LogIndex): Promise<void> {
    const operations: LogOperation[] = [];
    for (let index = from; index <= to; index++) {
      // The hard state after the last removed entry may be the newest one.
      operations.push({ type: 'del', key: hardStateKey(index - 1) });
      operations.push({ type: 'del', key: entryKey(index) });
    }
    return this.#writer.enqueue(operations, operations.length * 16, false);
  }
}

/**
 * Frees the disk space of all deleted entries up to `to`, once there is enough to justify rewriting
 * the files.
 */
export async function reclaimPrefix(
  database: LogDatabase,
  to: LogIndex,
  bytesMin: number,
): Promise<number> {
  const start = entryKey(0);
  const end = entryKey(to + 1);
  const garbageBytes = await bytesOnDisk(database, start, end);
  if (garbageBytes < bytesMin) return 0;
  // LevelDB also rewrites up to ten files of live entries behind the range, and deletes nothing
  // before that is done. So the ten files at the front go first, which makes room on a full disk.
  await reclaim(database, recordKey('compacted'), start);
  await reclaim(database, start, end);
  return garbageBytes;
}
