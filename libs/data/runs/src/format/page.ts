import type { StorageError } from '@kiwi/kernel';
import { corruptPageError } from '../errors.ts';
import type { PageSource } from '../ports.ts';
import type { Latin1Buffer } from '../records/bytes.ts';
import type { Position } from '../records/record-view.ts';
import type { Cached } from './page-cache.ts';
import type { Summary } from './summary.ts';

/** Tells whether a page of a checkpoint belongs to a record store. */
export function isRunPage(name: string): boolean {
  return /^r\d+$/.test(name);
}

/** What the catalog says about a page. */
export interface PageFacts {
  readonly number: number;
  readonly bytes: number;
  /** A longer page is stored in pieces of this size, under consecutive numbers. */
  readonly pieceBytes: number;
  /** The end of the blocks. */
  readonly summaryAt: number;
  readonly blocks: number;
  /** Records and tombstones. */
  readonly records: number;
  readonly tombstones: number;
  readonly lastPlace: number;
  readonly separator: Position;
}

/** Consecutive blocks of a run, followed by their summary. */
export class Page implements PageFacts {
  readonly number: number;
  readonly bytes: number;
  readonly pieceBytes: number;
  readonly summaryAt: number;
  readonly blocks: number;
  readonly records: number;
  readonly tombstones: number;
  readonly lastPlace: number;
  readonly separator: Position;
  readonly #name: string;
  /** The source of the last read. It is weak, because it would keep an old checkpoint in memory. */
  #source: WeakRef<PageSource> | null = null;

  /** `PageCache` keeps its entries here, which saves every lookup a search. */
  cachedSummary: Cached<Summary> | null = null;
  cachedBlocks: Map<number, Cached<Latin1Buffer>> | null = null;
  /** Whether the page has left the store. */
  isDead = false;

  constructor(facts: PageFacts) {
    this.number = facts.number;
    this.bytes = facts.bytes;
    this.pieceBytes = facts.pieceBytes;
    this.summaryAt = facts.summaryAt;
    this.blocks = facts.blocks;
    this.records = facts.records;
    this.tombstones = facts.tombstones;
    this.lastPlace = facts.lastPlace;
    this.separator = facts.separator;
    this.#name = `r${facts.number}`;
  }

  /** The name of the piece with this byte. */
  nameAt(offset: number): string {
    if (offset < this.pieceBytes) return this.#name;
    return `r${this.number + Math.floor(offset / this.pieceBytes)}`;
  }

  /** The names of all pieces. */
  names(): string[] {
    const length = Math.ceil(this.bytes / this.pieceBytes);
    return Array.from({ length }, (_, piece) => this.nameAt(piece * this.pieceBytes));
  }

  /** The error for a wrong checksum in what was read at this offset. Its source learns of it. */
  damagedAt(offset: number, what: string): StorageError {
    const name = this.nameAt(offset);
    const error = corruptPageError(name, what);
    return this.#source?.deref()?.damaged?.(name, error) ?? error;
  }

  readSync(source: PageSource, offset: number, target: Uint8Array): void {
    this.#remember(source);
    if (this.bytes <= this.pieceBytes) source.readSync(this.#name, offset, target);
    else for (const read of this.#readsOf(offset, target)) source.readSync(...read);
  }

  async read(source: PageSource, offset: number, target: Uint8Array): Promise<void> {
    this.#remember(source);
    if (this.bytes <= this.pieceBytes) await source.read(this.#name, offset, target);
    else for (const read of this.#readsOf(offset, target)) await source.read(...read);
  }

  #remember(source: PageSource): void {
    if (this.#source?.deref() !== source) this.#source = new WeakRef(source);
  }

  *#readsOf(offset: number, target: Uint8Array): Generator<[string, number, Uint8Array]> {
    for (let done = 0; done < target.length;) {
      const within = (offset + done) % this.pieceBytes;
      const part = target.subarray(done, done + this.pieceBytes - within);
      yield [this.nameAt(offset + done), within, part];
      done += part.length;
    }
  }
}
