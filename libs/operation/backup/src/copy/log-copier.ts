import type { LogIndex } from '@kiwi/raft-core';
import { foreignError } from '../errors.ts';
import { encodeLogPiece } from '../format/log-piece.ts';
import { logPath } from '../format/names.ts';
import type { StoredLogPiece } from '../format/names.ts';
import type { BackupTarget } from '../backup-target.ts';
import type { BackupSource } from './backup-source.ts';

/** A file takes about this much of the log. */
const pieceBytes = 8 * 1024 * 1024;

export interface LogCopierOptions {
  readonly source: BackupSource;
  readonly target: BackupTarget;
  /** The last pieces that the target holds already. */
  readonly stored: readonly StoredLogPiece[];
  /** Returns Unix milliseconds. */
  readonly wallClock: () => number;
  readonly copied: (piece: StoredLogPiece, bytes: number) => void;
}

/** Continues the copy of the log where an earlier leader ended. */
export class LogCopier {
  readonly #options: LogCopierOptions;
  #nextIndex: LogIndex;
  #timeMs: number;
  #turn: Promise<void> = Promise.resolve();

  /** @throws StorageError `KIWI_BACKUP_FOREIGN` when the target has entries of another history */
  constructor(options: LogCopierOptions) {
    this.#options = options;
    const { source, target, stored } = options;
    const last = stored.reduce<StoredLogPiece | null>(
      (best, piece) => (piece.lastIndex > (best?.lastIndex ?? 0) ? piece : best),
      null,
    );
    if (last !== null) checkHistory(source, target, last);
    this.#nextIndex = Math.max((last?.lastIndex ?? 0) + 1, source.firstIndex);
    // The entries in a gap are later than the last piece before it.
    this.#timeMs = last?.lastIndex === this.#nextIndex - 1 ? last.timeMs : 0;
  }

  /** The first entry that is not copied yet. */
  get nextIndex(): LogIndex {
    return this.#nextIndex;
  }

  /** Copies everything that is applied at the time of this call. */
  copy(): Promise<void> {
    const { appliedIndex } = this.#options.source;
    const copied = this.#turn.then(() => this.#copyTo(appliedIndex));
    this.#turn = copied.catch(() => undefined);
    return copied;
  }

  async #copyTo(lastIndex: LogIndex): Promise<void> {
    const { source, target, wallClock, copied } = this.#options;
    while (this.#nextIndex <= lastIndex) {
      const entries = await source.read(this.#nextIndex, lastIndex, pieceBytes);
      const last = entries.at(-1);
      if (last === undefined) throw new Error(`the log has no entry ${this.#nextIndex}`);
      const times = entries.map((entry) => source.timeOf(entry)).filter((time) => time !== null);
      const timeMs = times.at(-1) ?? (this.#timeMs || wallClock());
      const piece = { firstIndex: this.#nextIndex, lastIndex: last.index, term: last.term, timeMs };
      const bytes = await encodeLogPiece(source.clusterId, piece, entries, target.gzip);
      await target.write(logPath(piece), bytes);
      copied(piece, bytes.length);
      this.#nextIndex = last.index + 1;
      this.#timeMs = timeMs;
    }
  }
}

/**
 * A leader has every committed entry. If the backup has more, or others, this cluster was started
 * from an older copy of its data.
 */
function checkHistory(source: BackupSource, target: BackupTarget, last: StoredLogPiece): void {
  const term = source.termAt(last.lastIndex);
  if (last.lastIndex <= source.lastIndex && (term === null || term === last.term)) return;
  throw foreignError(
    target.name,
    `holds another history of this cluster: its log entry ${last.lastIndex} is not the one here. ` +
      'The cluster was probably started from an older copy of its data',
  );
}
