import type { LogIndex } from '@kiwi/raft-core';
import type { BackupTarget } from '../backup-target.ts';
import { damagedError, listingError } from '../errors.ts';
import { pageFiles, pageOf } from '../format/listing.ts';
import { chainFrom } from '../format/log-piece.ts';
import {
  checkpointFolder,
  checkpointPath,
  checkpointsIn,
  logFolder,
  logPath,
  namePrefix,
} from '../format/names.ts';
import type { StoredCheckpoint, StoredLogPiece } from '../format/names.ts';
import { overlapMax, piecesBetween } from '../format/stored-log.ts';
import { PagedReader } from '../restore/backup-reader.ts';
import type { BackupSource } from './backup-source.ts';
import type { Ownership } from './ownership.ts';

/** A busy leader writes fewer pieces than this between two checks. */
const ownPiecesMax = 10_000;

/**
 * Finds the newest checkpoint and the log after it with the code of a restore. It lists one page of
 * checkpoints and the log since the newest one, however long the history is.
 */
export class RestoreCheck {
  readonly #source: BackupSource;
  readonly #target: BackupTarget;
  readonly #ownership: Ownership;
  /** The paths of the last pieces that this process has written. */
  readonly #ownPieces = new Set<string>();
  /** The pieces up to here are known to be of this history. */
  #checkedIndex: LogIndex = 0;

  constructor(source: BackupSource, target: BackupTarget, ownership: Ownership) {
    this.#source = source;
    this.#target = target;
    this.#ownership = ownership;
  }

  written(piece: StoredLogPiece): void {
    this.#ownPieces.add(logPath(piece));
    for (const oldest of this.#ownPieces) {
      if (this.#ownPieces.size <= ownPiecesMax) break;
      this.#ownPieces.delete(oldest);
    }
  }

  /**
   * @param own the newest checkpoint that this leader knows of
   * @param copiedIndex the last entry that it has copied
   * @throws StorageError `KIWI_BACKUP_DAMAGED` or `KIWI_BACKUP_KEY` if a new checkpoint would help,
   *   and `KIWI_BACKUP_TARGET` or `KIWI_BACKUP_FOREIGN` if not
   */
  async run(own: StoredCheckpoint, copiedIndex: LogIndex): Promise<void> {
    const reader = await PagedReader.open(this.#target, {}, false, pageFiles);
    const newest = await this.#newestCheckpoint(reader, own);
    const pieces = await piecesBetween(reader.log, newest.index + 1, Infinity);
    await this.#checkOwners(reader, pieces);
    const chain = chainFrom(pieces, newest.index + 1);
    const reached = chain.at(-1)?.lastIndex ?? newest.index;
    if (reached < copiedIndex) throw await this.#gapError(reader, reached + 1);
    // The first piece may need a key that is gone.
    for (const piece of chain.slice(0, 1)) await reader.contentOf(piece);
  }

  async #newestCheckpoint(reader: PagedReader, own: StoredCheckpoint): Promise<StoredCheckpoint> {
    const { target, unlisted } = reader;
    await reader.filesOf(own);
    const range = { after: namePrefix(own.index), limit: overlapMax };
    const last = checkpointsIn(await pageOf(target, checkpointFolder, range));
    const isListed = last.some(({ index }) => index === own.index);
    const [hidden = isListed ? undefined : own] = unlisted;
    if (hidden !== undefined) throw listingError(target.name, checkpointPath(hidden));
    // A short listing may end before a checkpoint that `progress.json` does not name yet.
    const isWhole = reader.checkpoints.length < pageFiles;
    if (isWhole && !reader.checkpoints.some(({ index }) => index === own.index))
      throw listingError(target.name, checkpointPath(own));
    for (const checkpoint of last) await this.#ownership.checkCheckpoint(checkpoint);
    return last.at(-1) ?? own;
  }

  /** Only a deposed leader has a reason to copy entries of this term too. */
  async #checkOwners(reader: PagedReader, pieces: readonly StoredLogPiece[]): Promise<void> {
    const { term = Infinity } = this.#source;
    for (const piece of pieces) {
      const isNew = piece.lastIndex > this.#checkedIndex && piece.term >= term;
      const isSuspect = isNew && !this.#ownPieces.has(logPath(piece));
      const last = isSuspect ? (await reader.contentOf(piece)).last : null;
      await this.#ownership.checkPiece(piece, last);
    }
    this.#checkedIndex = pieces.at(-1)?.lastIndex ?? this.#checkedIndex;
  }

  async #gapError({ target }: PagedReader, index: LogIndex) {
    const prefix = `${logFolder}/${namePrefix(index)}-`;
    const own = this.#ownPieces.values().find((path) => path.startsWith(prefix));
    if (own !== undefined && (await target.read(own)) !== null)
      return listingError(target.name, own);
    return damagedError(own ?? `${prefix}*`, 'is missing');
  }
}
