import type { KeyspaceCut } from '../checkpoint/keyspace-cut.ts';
import { KeyspaceLoader } from '../checkpoint/keyspace-loader.ts';
import { keyHash } from '../entries/key-hash.ts';
import { slotCount } from '../key-slot.ts';
import type { Keyspace } from '../keyspace.ts';
import { finish } from '../pages/steps.ts';
import { keysOfSlot } from '../table/key-order.ts';
import type { Table } from '../table/table.ts';
import { isIndexedCollection } from '../value.ts';

/**
 * The committed pages of a keyspace in memory, for specs. It replaces the files of
 * `@kiwi/checkpoint-storage`.
 */
export class MemoryCheckpoint {
  readonly pages = new Map<string, Uint8Array>();
  #header: Uint8Array = new Uint8Array();

  /** Draws the rest of a cut and commits it. */
  write(cut: KeyspaceCut): void {
    this.commit(cut, drawRest(cut));
  }

  /** Commits the pages of a fully drawn cut. */
  commit(cut: KeyspaceCut, drawn: readonly (readonly [string, Uint8Array])[]): void {
    const dropped = [...cut.droppedPages()].filter((key) => key !== null);
    for (const [key, data] of drawn) this.pages.set(key, data);
    for (const key of dropped) {
      if (drawn.some(([other]) => other === key)) throw new Error(`${key} is drawn and dropped`);
      if (!this.pages.delete(key)) throw new Error(`${key} is dropped but was never written`);
    }
    this.#header = cut.header;
    finish(cut.committed());
  }

  /** Loads all pages, last page first. */
  loadInto(keyspace: Keyspace): void {
    const loader = new KeyspaceLoader(keyspace.hashSeed);
    loader.addHeader(this.#header);
    for (const [key, data] of [...this.pages].reverse()) finish(loader.addPage(key, data));
    keyspace.replaceWith(finish(loader.finish()));
  }

  /** Takes over the pages of another checkpoint. */
  copyFrom(other: MemoryCheckpoint): void {
    this.pages.clear();
    for (const [key, data] of other.pages) this.pages.set(key, data);
    this.#header = other.#header;
  }

  get bytes(): number {
    let bytes = 0;
    for (const data of this.pages.values()) bytes += data.length;
    return bytes;
  }
}

/** The next page of a cut in its own memory; null as for `nextPage`. */
export function drawPage(cut: KeyspaceCut): [key: string, data: Uint8Array] | null {
  const page = cut.nextPage();
  return page === null ? null : [page.key, Uint8Array.from(page.data)];
}

/** The remaining pages of a cut. */
export function drawRest(cut: KeyspaceCut): [key: string, data: Uint8Array][] {
  const drawn: [string, Uint8Array][] = [];
  while (!cut.isDrawn) {
    const page = drawPage(cut);
    if (page !== null) drawn.push(page);
  }
  return drawn;
}

/**
 * A text with everything that commands can see of a keyspace, and with the parts that determine
 * future orders. A text, because specs compare large ones. The leaves of a sorted set determine
 * nothing, and an indexed one has others.
 */
export function snapshotOf(keyspace: Keyspace, { hasScoreLeaves = true } = {}): string {
  const databases = keyspace.allDatabases.map(({ contents, size, expiring }) => {
    const slots = [];
    // Most slots are empty, and specs compare often.
    let index = contents.counts.nextFilledSlot(0);
    while (index < slotCount) {
      const parts = contents.tracker.isCompact ? 0 : contents.slots[index]?.partCount;
      slots.push({ index, parts, keys: slotContent(contents, index, hasScoreLeaves) });
      index = contents.counts.nextFilledSlot(index + 1);
    }
    return { size, expiring, slots };
  });
  return JSON.stringify({ databases, appliedMs: keyspace.clock.appliedMs });
}

function slotContent(table: Table, slotIndex: number, hasScoreLeaves: boolean): unknown {
  return [...keysOfSlot(table, slotIndex)].map(({ key, deadlineMs }) => {
    table.seek(slotIndex, key, keyHash(key, table.hashSeed));
    const found = table.valueOf(key);
    const value = isIndexedCollection(found) ? found.clone() : found;
    if (typeof value !== 'object') return [key, deadlineMs, value];
    if (value.type === 'zset' && !hasScoreLeaves) {
      const elements = Array.from({ length: value.size }, (_, position) => value.at(position));
      return [key, deadlineMs, value.peaks, elements];
    }
    return [key, deadlineMs, value.type, value.parts().map((part) => value.contentOf(part))];
  });
}
