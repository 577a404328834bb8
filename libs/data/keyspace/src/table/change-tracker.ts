import type { Part, PartOwner, PartTracker } from '@kiwi/datatypes';
import { DroppedMemory } from '../arena/slab-memory.ts';
import { Entries } from '../entries/entries.ts';
import { piecesPerStep } from '../pages/steps.ts';
import type { Steps } from '../pages/steps.ts';
import { newestRevision } from '../revision.ts';
import type { Revision } from '../revision.ts';
import type { Collection } from '../value.ts';
import { SlotPart } from './slot-part.ts';
import { Slot } from './slot.ts';
import { LargePages } from './written-pages.ts';
import type { TablePages } from './written-pages.ts';

/**
 * Tracks what changed since the last cut, and preserves what the current cut has yet to write.
 *
 * An epoch is the time between two cuts. A part has epoch 0 when it is unchanged since it was
 * written. It has the cut's epoch or an earlier one when the current cut has yet to write it, and
 * the present epoch when the next cut must write it. These rules keep this correct:
 *
 * - Every change of a part calls `touch` first (the value's class ensures it). The first change in
 *   an epoch captures the part's content if the current cut needs it.
 * - Every in-place change of a collection follows a `Database.lookupForWrite`, which touches the
 *   part of the slot that holds the key. A dirty slot part therefore leads to its changed
 *   collections, and collections need no list of their own.
 * - The captured content of a slot part refers to the collection itself. `freeze` preserves the
 *   collection's parts for the cut before the collection changes, or before it moves to a key where
 *   a change would go unnoticed.
 */
export class ChangeTracker implements PartTracker {
  /** The seed of the tables' hashes; see `Keyspace`. */
  readonly hashSeed: number;
  /** Whether the third revision applies: small values are packed, and keys have no ranks. */
  isCompact = true;
  /** The revision in force. It says which forms of records all members can read. */
  revision: Revision = newestRevision;
  readonly dropped = new DroppedMemory();
  /** By how much values have grown since the small ones were last packed. */
  grownBytes = 0;
  /** Whether a table may have changed collections that it has not added up. */
  isRecountDue = false;
  epoch = 0;
  /** Whether a table has got its first key, or another place, since the keyspace last looked. */
  hasNewTables = true;
  /** The epoch that the current cut writes; 0 without a cut. */
  cutEpoch = 0;
  /** Page ids of large collections, kept while the collection lives. */
  readonly collectionPages = new WeakMap<Collection, LargePages>();
  /** What the last checkpoint holds of large values, by id. */
  readonly largePages = new Map<number, LargePages>();
  /** Tables dropped since the last cut. */
  droppedTables: TablePages[] = [];
  #nextTableId = 1;
  #nextLargeId = 1;
  #captured: Part[] = [];
  #frozen = new Map<Collection, readonly Part[]>();
  /** The old forms of changed entries that the current cut has yet to write. */
  copies = new Entries();

  constructor(hashSeed: number) {
    this.hashSeed = hashSeed;
    // V8 takes a field for a constant until it changes, and then deoptimizes all its readers.
    this.epoch = this.cutEpoch = 1;
    this.cutEpoch = 0;
  }

  touch(owner: PartOwner, part: Part): void {
    if (this.isDue(part) && part.captured === null) {
      part.captured = owner.contentOf(part);
      this.#captured.push(part);
    }
    part.epoch = this.epoch;
    if (owner instanceof Slot) owner.table.dirty.push(part as SlotPart);
  }

  /** Whether the current cut has yet to write this part, unchanged since the cut. */
  isDue(part: Part): boolean {
    return part.epoch !== 0 && part.epoch <= this.cutEpoch;
  }

  /** Registers a collection that was put under a key. It may be new, or come from another key. */
  adopt(collection: Collection): void {
    if (collection.isTracked) {
      this.freeze(collection);
      return;
    }
    collection.trackBy(this);
    if (collection.partCount === 1) return;
    for (const part of collection.parts()) part.epoch = this.epoch;
  }

  /**
   * Preserves the parts of a collection for the current cut. Their content is copied only when it
   * changes.
   */
  freeze(collection: Collection): void {
    if (this.cutEpoch === 0 || this.#frozen.has(collection)) return;
    const parts = collection.parts();
    this.#frozen.set(collection, parts);
    const [part] = parts;
    // A small collection is part of its key's page and has no epoch of its own: the first change
    // captures it.
    if (parts.length === 1 && part !== undefined && part.epoch !== this.epoch) {
      part.epoch = this.cutEpoch;
    }
  }

  /** The parts of a collection at the cut. */
  partsAtCut(collection: Collection): readonly Part[] {
    return this.#frozen.get(collection) ?? collection.parts();
  }

  /** Marks a part as fully written. */
  drawn(part: Part): void {
    if (this.isDue(part)) part.epoch = 0;
    release(part);
  }

  beginCut(): void {
    this.cutEpoch = this.epoch++;
  }

  /** No other cut may begin before the last step. */
  *endCut(): Steps {
    const captured = this.#captured;
    this.cutEpoch = 0;
    this.#captured = [];
    const { usedBytes } = this.copies;
    this.copies = new Entries();
    this.#frozen = new Map();
    let pieces = 0;
    for (const part of captured) {
      if (++pieces % piecesPerStep === 0) yield;
      release(part);
    }
    this.dropped.add(usedBytes);
  }

  takeTableId(): number {
    return this.#nextTableId++;
  }

  takePages(kind: LargePages['kind']): LargePages {
    return new LargePages(kind, this.#nextLargeId++);
  }

  /** The pages of a large collection. Assigns an id on first use. */
  pagesOf(collection: Collection): LargePages {
    let pages = this.collectionPages.get(collection);
    if (pages === undefined) {
      pages = this.takePages('collection');
      this.assignPages(collection, pages);
    }
    return pages;
  }

  assignPages(collection: Collection, pages: LargePages): void {
    this.collectionPages.set(collection, pages);
    pages.owner = new WeakRef(collection);
  }

  /** Records that the checkpoint no longer holds these pages. */
  forget(pages: LargePages): void {
    pages.chunks = [];
    pages.reference = null;
    this.largePages.delete(pages.id);
  }

  /** Marks ids up to these as used. */
  reserve(tableId: number, largeId: number): void {
    this.#nextTableId = Math.max(this.#nextTableId, tableId + 1);
    this.#nextLargeId = Math.max(this.#nextLargeId, largeId + 1);
  }
}

/** Ends the preservation of a part's old content. */
function release(part: Part): void {
  part.captured = null;
  if (part instanceof SlotPart) part.endUndo();
}
