import type { BackupTarget } from '../backup-target.ts';
import { listingError, nullIfUnreadable } from '../errors.ts';
import { piecesOf, readCheckpointRecord } from '../format/checkpoint-record.ts';
import { pageOf, pagesOf, removalsMax, removeAll } from '../format/listing.ts';
import {
  checkpointFolder,
  checkpointName,
  checkpointPath,
  dataFolder,
  dataPath,
  parseCheckpointName,
} from '../format/names.ts';
import type { StoredCheckpoint } from '../format/names.ts';

/** The work of one round: the records that it reads, and the pieces that it looks at and notes. */
const recordsMax = 500;
const listedMax = 50_000;
const unusedMax = 20_000;
/** A former leader's record may arrive after later ones, so this many are read again each time. */
const recentRecords = 24;

/**
 * A Bloom filter of pieces. It may take an unused piece for a used one, and never the reverse. With
 * three million pieces that happens to one in seventy, which the next filter then finds.
 */
class UsedPieces {
  readonly #bits = new Uint8Array(4 * 1024 * 1024);
  /** The names are hashes already. Each filter takes other digits of them. */
  readonly #offset: number;

  constructor(salt: number) {
    this.#offset = salt % 43;
  }

  add(piece: string): void {
    for (const bit of this.#bitsOf(piece)) {
      this.#bits[bit >> 3] = (this.#bits[bit >> 3] ?? 0) | (1 << (bit & 7));
    }
  }

  mayHave(piece: string): boolean {
    return this.#bitsOf(piece).every((bit) => (this.#bits[bit >> 3] ?? 0) & (1 << (bit & 7)));
  }

  #bitsOf(piece: string): number[] {
    const digits = piece.slice(this.#offset);
    return [0, 7, 14].map((at) => parseInt(digits.slice(at, at + 7), 16) % (this.#bits.length * 8));
  }
}

interface Round {
  readonly clusterId: string;
  /** The newest checkpoint that this leader knows of. */
  readonly newest: StoredCheckpoint;
  /** A number that differs between rounds. */
  readonly salt: number;
  readonly signal: AbortSignal;
}

/**
 * Removes the pieces that no checkpoint uses, by mark and sweep. Any later checkpoint may use a
 * piece again, so all records must be read. A round does a limited part of that, and a long history
 * takes several. No checkpoint of this node may be copied during a call.
 *
 * A listing alone never proves that all records were read. The marking must reach the newest
 * checkpoint, and each one that a record names must be marked or gone.
 */
export class PieceCollector {
  readonly #target: BackupTarget;
  /** Null between two cycles. */
  #used: UsedPieces | null = null;
  #markedTo = '';
  /** The names of the last checkpoints that are marked or gone. */
  #settled = new Set<string>();
  /** Null once the sweep has reached the end. */
  #sweptTo: string | null = null;
  /**
   * Pieces that no checkpoint used in the last round. Only these are removed, because a former
   * leader may still have been copying a checkpoint.
   */
  #unused: string[] = [];

  constructor(target: BackupTarget) {
    this.#target = target;
  }

  /** Does a step of a round, and resolves with whether the round needs another. */
  async step(round: Round): Promise<boolean> {
    const { salt, signal } = round;
    const last = this.#used;
    if (last !== null && this.#unused.length > 0) {
      if (!(await this.#mark(last, round))) return false;
      const due = this.#unused.splice(0, removalsMax).filter((piece) => !last.mayHave(piece));
      await removeAll(this.#target, due.map(dataPath), signal);
      if (this.#unused.length > 0) return true;
    }
    if (this.#used === null || this.#sweptTo === null) {
      this.#used = new UsedPieces(salt);
      this.#markedTo = '';
      this.#sweptTo = '';
      this.#settled.clear();
    }
    if (await this.#mark(this.#used, round)) await this.#sweep(this.#used, signal);
    return false;
  }

  /** Resolves with whether the pieces of all checkpoints are marked. */
  async #mark(used: UsedPieces, { clusterId, newest, signal }: Round): Promise<boolean> {
    const range = { after: this.#markedTo, limit: recordsMax };
    const page = await pageOf(this.#target, checkpointFolder, range);
    this.#settled = new Set([...this.#settled].slice(-recordsMax));
    for (const [i, { name, isArchived }] of page.entries()) {
      const checkpoint = parseCheckpointName(name);
      if (checkpoint !== null) {
        // Nobody can say which pieces an archived or unreadable checkpoint uses.
        if (isArchived) return false;
        const reading = readCheckpointRecord(this.#target, clusterId, checkpoint);
        const record = await reading.catch(nullIfUnreadable);
        signal.throwIfAborted();
        if (record === null) return false;
        for (const earlier of record.earlier ?? []) await this.#requireSettled(earlier);
        for (const piece of piecesOf(record)) used.add(piece);
        this.#settled.add(name);
      }
      this.#markedTo = page[i - recentRecords]?.name ?? this.#markedTo;
    }
    return page.length < recordsMax && this.#settled.has(checkpointName(newest));
  }

  async #requireSettled(checkpoint: StoredCheckpoint): Promise<void> {
    const name = checkpointName(checkpoint);
    if (this.#settled.has(name)) return;
    const path = checkpointPath(checkpoint);
    if ((await this.#target.read(path)) === null) return void this.#settled.add(name);
    // The marks may lack its pieces, so the next round begins anew.
    this.#used = null;
    this.#unused = [];
    throw listingError(this.#target.name, path);
  }

  async #sweep(used: UsedPieces, signal: AbortSignal): Promise<void> {
    let listed = 0;
    for await (const page of pagesOf(this.#target, dataFolder, { after: this.#sweptTo ?? '' })) {
      signal.throwIfAborted();
      for (const { name } of page) {
        if (/^[\da-f]{64}$/.test(name) && !used.mayHave(name)) this.#unused.push(name);
        this.#sweptTo = name;
      }
      listed += page.length;
      if (listed >= listedMax || this.#unused.length >= unusedMax) return;
    }
    this.#sweptTo = null;
  }
}
