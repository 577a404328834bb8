import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget, ListedFile } from '../backup-target.ts';
import { pageFiles, pageOf, pagesBackwards } from '../format/listing.ts';
import { logFolder, logPiecesIn, namePrefix } from '../format/names.ts';
import type { StoredLogPiece } from '../format/names.ts';
import { overlapMax } from '../format/stored-log.ts';
import { IndexRanges } from './index-ranges.ts';

/** A check looks at this many further pages. The default history then takes about a day. */
const patrolPages = 5;

/** Where a pass over the log is: after a name, and after the last entry that it has found. */
interface Position {
  readonly after: string;
  readonly reached: LogIndex;
}

/** Finds the gaps in the stored log where this leader has written or seen entries before. */
export class LogInventory {
  readonly #target: BackupTarget;
  readonly #expected = new IndexRanges();
  readonly #lost = new IndexRanges();
  #patrol: Position | null = null;

  constructor(target: BackupTarget) {
    this.#target = target;
  }

  /** The beginning of the path of the first file in each gap. */
  get lost(): string[] {
    return this.#lost.ranges.map(([from]) => `${logFolder}/${namePrefix(from)}-*`);
  }

  expect({ firstIndex, lastIndex }: StoredLogPiece): void {
    this.#expected.add(firstIndex, lastIndex);
  }

  forgetUpTo(index: LogIndex): void {
    this.#expected.remove(0, index);
    this.#lost.remove(0, index);
  }

  /** Checks the entries after an index, and resolves with whether they are all there. */
  async checkEnd(index: LogIndex, nextIndex: LogIndex): Promise<boolean> {
    const found = new IndexRanges();
    const range = { to: nextIndex - 1, near: nextIndex, limit: pageFiles };
    let earlier = 0;
    for await (const page of pagesBackwards(this.#target, logFolder, range)) {
      addRuns(found, page);
      earlier += logPiecesIn(page).filter(({ lastIndex }) => lastIndex <= index).length;
      if (earlier >= overlapMax) break;
    }
    return this.#compare(found, index + 1, nextIndex - 1);
  }

  /** Checks the oldest files, which a rule by age takes first, and the next part of the others. */
  async checkHistory(nextIndex: LogIndex): Promise<void> {
    const second = await this.#checkPage({ after: '', reached: 0 }, nextIndex);
    if (second === null || second.after > (this.#patrol?.after ?? '')) this.#patrol = second;
    for (let page = 0; page < patrolPages && this.#patrol !== null; page++) {
      this.#patrol = await this.#checkPage(this.#patrol, nextIndex);
    }
  }

  /** Resolves with null at the end. */
  async #checkPage({ after, reached }: Position, nextIndex: LogIndex): Promise<Position | null> {
    // Later pieces are being written during the listing.
    const range = { after, before: namePrefix(nextIndex), limit: pageFiles };
    const page = await pageOf(this.#target, logFolder, range);
    const found = new IndexRanges();
    addRuns(found, page);
    const last = page[pageFiles - 1];
    // The next page may have any entry from the beginning of this one's last piece on.
    const to = last ? (logPiecesIn(page).at(-1)?.firstIndex ?? 0) - 1 : nextIndex - 1;
    const end = Math.max(to, found.ranges.at(-1)?.[1] ?? 0);
    this.#compare(found, reached + 1, end);
    return last ? { after: last.name, reached: Math.max(reached, end) } : null;
  }

  /** Returns whether all entries of a range were found. */
  #compare(found: IndexRanges, from: LogIndex, to: LogIndex): boolean {
    for (const [first, last] of this.#expected.within(from, to)) this.#lost.add(first, last);
    for (const [first, last] of found.ranges) {
      this.#expected.add(first, last);
      this.#lost.remove(first, last);
    }
    return from > to || found.ranges.some(([first, last]) => first <= from && last >= to);
  }
}

/** Adds the entries of the readable pieces. */
function addRuns(ranges: IndexRanges, page: readonly ListedFile[]): void {
  let from = 0;
  let to = -1;
  for (const { firstIndex, lastIndex } of logPiecesIn(page.filter((file) => !file.isArchived))) {
    if (firstIndex > to + 1) {
      ranges.add(from, to);
      from = firstIndex;
    }
    to = Math.max(to, lastIndex);
  }
  ranges.add(from, to);
}
