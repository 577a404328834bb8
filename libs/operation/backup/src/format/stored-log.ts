import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { pageFiles, pageOf, pagesBackwards } from './listing.ts';
import { logFolder, logPiecesIn } from './names.ts';
import type { StoredLogPiece } from './names.ts';

type Pieces = readonly StoredLogPiece[];

/** The pieces of a log that may be too long to list. They are ordered by their first index. */
export interface StoredLog {
  first(): Promise<StoredLogPiece | undefined>;
  /** The pieces that begin at or before an index, from the last page to the first. */
  pagesBackwards(to: LogIndex): AsyncIterable<Pieces> | Iterable<Pieces>;
}

/**
 * A former leader's last piece may span several of the next leader's. Each leader continues after
 * what it finds, so they are few, and a search looks this many pieces further back.
 */
export const overlapMax = 64;

/** A log whose pieces are all known. */
export function listedLog(pieces: Pieces): StoredLog {
  return {
    first: async () => pieces[0],
    pagesBackwards: (to) => [pieces.filter(({ firstIndex }) => firstIndex <= to)],
  };
}

/** The last pieces that begin at or before an index, as far back as they are wanted. */
export async function lastPieces(
  log: StoredLog,
  to: LogIndex,
  isWanted: (piece: StoredLogPiece) => boolean,
): Promise<StoredLogPiece[]> {
  const pieces: StoredLogPiece[] = [];
  let unwanted = 0;
  for await (const page of log.pagesBackwards(to)) {
    for (const piece of page.toReversed()) {
      unwanted = isWanted(piece) ? 0 : unwanted + 1;
      if (unwanted === 0) pieces.push(piece);
    }
    if (unwanted >= overlapMax) break;
  }
  return pieces.reverse();
}

/** The pieces that have some of these entries. */
export function piecesBetween(log: StoredLog, from: LogIndex, to: LogIndex): Promise<Pieces> {
  return lastPieces(log, to, ({ lastIndex }) => lastIndex >= from);
}

/** A restore asks for the same few hours many times. */
const cachedPiecesMax = 50_000;

/** The log in a target. It ends where it ended at the first question, although a leader goes on. */
export class PagedLog implements StoredLog {
  readonly #target: BackupTarget;
  readonly #near: LogIndex;
  /** Each has all pieces that begin from `from` to `to`. The first one is the end of the log. */
  readonly #pages: { from: LogIndex; to: LogIndex; pieces: Pieces }[] = [];

  /** @param near a guess of the last index */
  constructor(target: BackupTarget, near: LogIndex) {
    this.#target = target;
    this.#near = near;
  }

  async first(): Promise<StoredLogPiece | undefined> {
    return logPiecesIn(await pageOf(this.#target, logFolder, { after: '0', limit: overlapMax }))[0];
  }

  async *pagesBackwards(last: LogIndex): AsyncGenerator<Pieces, void, undefined> {
    if (this.#pages.length === 0) await this.#fetch(Infinity);
    for (let to = last; to > 0;) {
      const known = this.#pages.find((page) => page.from <= to && to <= page.to);
      const { from, pieces } = known ?? (await this.#fetch(to));
      yield pieces.filter(({ firstIndex }) => firstIndex <= to);
      to = from - 1;
    }
  }

  async #fetch(to: LogIndex) {
    const target = this.#target;
    // Each page of a flat directory takes a pass over all its names.
    const limit = 10 * pageFiles;
    const near = to === Infinity ? this.#near : to;
    const page = { from: 0, to, pieces: [] as Pieces };
    for await (const files of pagesBackwards(target, logFolder, { to, near, limit })) {
      page.pieces = [...logPiecesIn(files), ...page.pieces];
      const lowest = page.pieces[0]?.firstIndex ?? 0;
      // More pieces with the lowest index may be on the next page.
      const complete = page.pieces.filter(({ firstIndex }) => firstIndex > lowest);
      if (complete.length < pageFiles) continue;
      page.from = lowest + 1;
      page.pieces = complete;
      break;
    }
    const cached = this.#pages.reduce((sum, { pieces }) => sum + pieces.length, 0);
    if (cached > cachedPiecesMax) this.#pages.splice(1, 1);
    this.#pages.push(page);
    return page;
  }
}
