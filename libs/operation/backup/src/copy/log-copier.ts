import type { Entry, LogIndex } from '@kiwi/raft-core';
import type { HistoryPoint, RecordedDigest } from '../format/history.ts';
import { encodeLogPiece, lastPointIn } from '../format/log-piece.ts';
import type { PieceHistory } from '../format/log-piece.ts';
import { logPath } from '../format/names.ts';
import type { StoredLogPiece } from '../format/names.ts';
import type { BackupTarget } from '../backup-target.ts';
import type { BackupSource } from './backup-source.ts';

/** A file takes about this much of the log. */
const pieceBytes = 8 * 1024 * 1024;
/**
 * The exact size of a compressed piece would tell how much one write has in common with another.
 * gzip ignores zeros at its end.
 */
const paddedBytes = 1024;

/** Where the log in the target ends. */
export interface StoredEnd {
  readonly piece: StoredLogPiece | null;
  /** The last command up to there, if that is known. */
  readonly last: HistoryPoint | null;
  /** No listing would show a piece that begins at or before this index. */
  readonly removedIndex: LogIndex;
}

export interface LogCopierOptions {
  readonly source: BackupSource;
  readonly target: BackupTarget;
  readonly end: StoredEnd;
  /** Returns Unix milliseconds. */
  readonly wallClock: () => number;
  readonly copied: (piece: StoredLogPiece, bytes: number) => void;
}

/** Continues the copy of the log where an earlier leader ended. */
export class LogCopier {
  /** The last piece in the target. */
  piece: StoredLogPiece | null;
  /** The newest digest that it has taken. */
  digest: RecordedDigest | null = null;
  readonly #options: LogCopierOptions;
  #nextIndex: LogIndex;
  #timeMs: number;
  #last: HistoryPoint | null;
  #turn: Promise<void> = Promise.resolve();

  constructor(options: LogCopierOptions) {
    this.#options = options;
    const { piece, last, removedIndex } = options.end;
    this.piece = piece;
    const copiedIndex = Math.max(piece?.lastIndex ?? 0, removedIndex);
    this.#nextIndex = Math.max(copiedIndex + 1, options.source.firstIndex);
    const hasGap = piece?.lastIndex !== this.#nextIndex - 1;
    // The entries in a gap are later than the last piece before it.
    this.#timeMs = hasGap ? 0 : piece.timeMs;
    this.#last = hasGap ? null : last;
  }

  /** The first entry that is not copied yet. */
  get nextIndex(): LogIndex {
    return this.#nextIndex;
  }

  /** Copies everything that is applied at the time of this call. */
  copy(): Promise<void> {
    const { appliedIndex } = this.#options.source;
    this.#takeDigest();
    const copied = this.#turn.then(() => this.#copyTo(appliedIndex));
    this.#turn = copied.catch(() => undefined);
    return copied;
  }

  #takeDigest(): void {
    const { source } = this.#options;
    const index = source.lineage?.at(-1)?.lastIndex;
    if (index === undefined || index === this.digest?.index) return;
    const sample = source.sampleDigest?.() ?? null;
    if (sample !== null) this.digest = { index, sample };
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
      const history = this.#historyOf(piece);
      const bytes = await this.#encode(piece, entries, history);
      await target.write(logPath(piece), bytes);
      copied(piece, bytes.length);
      this.piece = piece;
      this.#nextIndex = last.index + 1;
      this.#timeMs = timeMs;
      this.#last = lastPointIn({ ...history, entries });
    }
  }

  #historyOf({ firstIndex, lastIndex }: StoredLogPiece): PieceHistory {
    const { lineage = [] } = this.#options.source;
    const { digest } = this;
    const hasDigest = digest !== null && digest.index >= firstIndex && digest.index <= lastIndex;
    return {
      previous: this.#last,
      lineage: lineage.filter((one) => one.lastIndex >= firstIndex && one.firstIndex <= lastIndex),
      digest: hasDigest ? digest : null,
    };
  }

  async #encode(piece: StoredLogPiece, entries: readonly Entry[], history: PieceHistory) {
    const { source, target } = this.#options;
    const bytes = await encodeLogPiece(source.clusterId, piece, entries, target.gzip, history);
    if (target.keys === undefined) return bytes;
    return Buffer.concat([bytes], Math.ceil(bytes.length / paddedBytes) * paddedBytes);
  }
}
