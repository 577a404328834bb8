import { invariant } from '../errors.ts';
import type { StoredState } from './stored-state.ts';
import { TermSpans } from './term-spans.ts';
import type { Entry, LogIndex, SnapshotMeta, Term } from './types.ts';

/** Memory of an entry besides its data. */
const entryOverheadBytes = 128;

/**
 * The log as the core sees it: terms of all entries, the newest entries themselves, and how far the
 * log is durable, committed and applied.
 *
 *     1 .. firstIndex-1 | firstIndex ........ | memoryFirst .......... lastIndex
 *          compacted    |  only in storage    |  in memory (and in storage up to persistedIndex)
 */
export class RaftLog {
  // Only the log changes these six. A step reads them dozens of times, so they have no getters.
  firstIndex: LogIndex;
  lastIndex: LogIndex;
  lastTerm: Term;
  persistedIndex: LogIndex;
  commitIndex: LogIndex;
  appliedIndex: LogIndex;

  readonly #memoryBytesMax: number;
  #compactedTerm: Term;
  readonly #terms: TermSpans;
  /** `#entries[#head]` is the entry at `#memoryFirst`. Entries before `#head` have been dropped. */
  #entries: (Entry | undefined)[] = [];
  #head = 0;
  #memoryFirst: LogIndex;
  #memoryBytes = 0;
  #appendedBytes = 0;

  constructor(stored: StoredState, memoryBytesMax: number) {
    const { firstIndex, lastIndex, compactedTerm, hardState } = stored;
    for (const n of [firstIndex, lastIndex, compactedTerm, hardState.term, hardState.commitIndex]) {
      invariant(Number.isSafeInteger(n) && n >= 0, 'stored terms and indexes are safe integers');
    }
    invariant(firstIndex >= 1 && lastIndex >= firstIndex - 1, 'the stored log has no holes');
    invariant(hardState.commitIndex <= lastIndex, 'stored commit index beyond the stored log');
    this.#memoryBytesMax = memoryBytesMax;
    this.firstIndex = firstIndex;
    this.#compactedTerm = compactedTerm;
    this.#terms = new TermSpans(stored.terms);
    invariant(this.#terms.isRising, 'term runs must rise');
    this.#memoryFirst = lastIndex + 1;
    this.lastIndex = lastIndex;
    this.persistedIndex = lastIndex;
    this.lastTerm = this.#lookUpTerm(lastIndex);
    this.appliedIndex = stored.lastApplied ?? stored.snapshot?.index ?? firstIndex - 1;
    invariant(
      stored.snapshot !== null || stored.lastApplied !== undefined || firstIndex === 1,
      `the log begins with entry ${firstIndex}, and there is no snapshot of what came before`,
    );
    // Compacted and applied entries were committed, even if the stored commit index is older.
    this.commitIndex = Math.max(hardState.commitIndex, firstIndex - 1, this.appliedIndex);
    invariant(
      this.appliedIndex >= firstIndex - 1 && this.appliedIndex <= lastIndex,
      'the applied index lies outside the stored log',
    );
  }

  /**
   * The term at `index`, or null when the log does not contain it. The compaction point is
   * included.
   */
  termAt(index: LogIndex): Term | null {
    if (index === this.lastIndex) return this.lastTerm;
    if (index > this.lastIndex || index < this.firstIndex - 1) return null;
    return this.#lookUpTerm(index);
  }

  /** Whether the log matches a snapshot at its index, so that it continues from there. */
  meets(snapshot: SnapshotMeta): boolean {
    return this.termAt(snapshot.index) === snapshot.term;
  }

  /**
   * Whether a log that ends with `index` and `term` is at least as up to date as this one (Raft
   * paper, section 5.4.1).
   */
  isCoveredBy(index: LogIndex, term: Term): boolean {
    return term > this.lastTerm || (term === this.lastTerm && index >= this.lastIndex);
  }

  /**
   * The highest index not above `index` whose term is not above `term`. Two logs may still match
   * there.
   */
  agreementHint(index: LogIndex, term: Term): LogIndex {
    let low = this.firstIndex - 1;
    let high = Math.min(index, this.lastIndex);
    if (high < low) return high;
    while (low < high) {
      const middle = Math.floor((low + high + 1) / 2);
      if (this.#lookUpTerm(middle) <= term) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  /** Appends entries, which must continue the log. They are not durable yet. */
  append(entries: readonly Entry[]): void {
    for (const entry of entries) {
      invariant(entry.index === this.lastIndex + 1, 'entries must follow on from the log');
      invariant(entry.term >= this.lastTerm, 'the term must not fall along the log');
      invariant(Number.isSafeInteger(entry.index) && Number.isSafeInteger(entry.term), 'overflow');
      this.#terms.append(entry.index, entry.term);
      this.#entries.push(entry);
      this.#memoryBytes += entry.data.byteLength + entryOverheadBytes;
      this.#appendedBytes += entry.data.byteLength;
      this.lastIndex = entry.index;
      this.lastTerm = entry.term;
    }
  }

  /** Deletes the entries from `index` on, which must not be committed. */
  truncate(index: LogIndex): void {
    invariant(index > this.commitIndex, 'a committed entry must not be truncated');
    invariant(index <= this.lastIndex, 'nothing to truncate');
    while (this.lastIndex >= index) {
      if (this.lastIndex >= this.#memoryFirst) {
        const entry = this.#entries.pop();
        this.#memoryBytes -= (entry?.data.byteLength ?? 0) + entryOverheadBytes;
        this.lastIndex--;
      } else {
        this.lastIndex = index - 1;
        this.#memoryFirst = index;
      }
    }
    this.#terms.truncate(index);
    this.lastTerm = this.#lookUpTerm(this.lastIndex);
    this.persistedIndex = Math.min(this.persistedIndex, this.lastIndex);
  }

  /** Removes the entries up to `index`, which are durable and applied. */
  compact(index: LogIndex): void {
    invariant(index <= this.appliedIndex, 'an entry must not be compacted before it is applied');
    invariant(index <= this.persistedIndex, 'an entry must not be compacted before it is durable');
    if (index < this.firstIndex) return;
    this.#compactedTerm = this.#lookUpTerm(index);
    this.firstIndex = index + 1;
    this.#terms.compact(index, this.lastIndex);
    while (this.#memoryFirst <= index) this.#dropOldest();
    this.#moveDown();
  }

  /**
   * Replaces the log by a snapshot that does not match it. All entries are dropped: the committed
   * ones are part of the snapshot, and later ones may be from another leader.
   */
  reset({ index, term }: SnapshotMeta): void {
    invariant(index > this.commitIndex, 'a snapshot disagrees with what is committed');
    this.#terms.truncate(0);
    this.#entries = [];
    this.#head = 0;
    this.#memoryBytes = 0;
    this.#memoryFirst = index + 1;
    this.firstIndex = index + 1;
    this.#compactedTerm = term;
    this.lastIndex = index;
    this.lastTerm = term;
    // The snapshot is durable and replaces all entries.
    this.persistedIndex = index;
  }

  markPersisted(index: LogIndex): void {
    invariant(index <= this.lastIndex, 'durable beyond the end of the log');
    if (index <= this.persistedIndex) return;
    this.persistedIndex = index;
    this.#evict();
  }

  /** Raises the commit index. Returns whether it has changed. */
  commitTo(index: LogIndex): boolean {
    if (index <= this.commitIndex) return false;
    invariant(index <= this.lastIndex, 'commit beyond the end of the log');
    this.commitIndex = index;
    return true;
  }

  markApplied(index: LogIndex): void {
    invariant(index <= this.commitIndex, 'applied beyond the commit index');
    if (index > this.appliedIndex) this.appliedIndex = index;
  }

  /**
   * Drops entries from memory that are durable, applied and before `needed`, the first entry that
   * may still be sent to a peer. Keeping them would only burden the garbage collector.
   */
  settle(needed: LogIndex): void {
    const end = Math.min(this.persistedIndex, this.appliedIndex, needed - 1);
    while (this.#memoryFirst <= end) this.#dropOldest();
    this.#moveDown();
  }

  /**
   * Total size of the data ever appended here. The difference between two values is the amount in
   * between.
   */
  get appendedBytes(): number {
    return this.#appendedBytes;
  }

  /** Memory used by the entries in memory, in bytes. */
  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /**
   * Entries from `from` to `to` (inclusive). Stops when `bytesMax` of data is exceeded, but always
   * returns the first entry. Null when `from` is no longer in memory; empty when the range is.
   */
  entries(from: LogIndex, to: LogIndex, bytesMax: number): readonly Entry[] | null {
    if (from < this.#memoryFirst) return null;
    const first = this.#head + from - this.#memoryFirst;
    const end = this.#head + Math.min(to, this.lastIndex) - this.#memoryFirst + 1;
    const result: Entry[] = [];
    let bytes = 0;
    for (let i = first; i < end; i++) {
      const entry = this.#entries[i];
      invariant(entry !== undefined, 'the window of entries has no holes');
      bytes += entry.data.byteLength;
      if (result.length > 0 && bytes > bytesMax) break;
      result.push(entry);
    }
    return result;
  }

  #lookUpTerm(index: LogIndex): Term {
    return index === this.firstIndex - 1 ? this.#compactedTerm : this.#terms.termOf(index);
  }

  /** Drops the oldest durable entries until the memory limit is met. */
  #evict(): void {
    while (this.#memoryBytes > this.#memoryBytesMax && this.#memoryFirst <= this.persistedIndex) {
      this.#dropOldest();
    }
    this.#moveDown();
  }

  #dropOldest(): void {
    const entry = this.#entries[this.#head];
    this.#entries[this.#head] = undefined;
    this.#memoryBytes -= (entry?.data.byteLength ?? 0) + entryOverheadBytes;
    this.#head++;
    this.#memoryFirst++;
  }

  /** Compacts the array once most of it is dropped: amortised constant per entry. */
  #moveDown(): void {
    if (this.#head > 1024 && this.#head * 2 > this.#entries.length) {
      this.#entries = this.#entries.slice(this.#head);
      this.#head = 0;
    }
  }
}
