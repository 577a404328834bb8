import { cursorOf, cursorOfBytes } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/bytes.ts';
import type { Entries } from '../entries/entries.ts';
import { keyStart, longKey } from '../entries/entry.ts';
import type { ListedKey } from './key-order.ts';
import type { SlotPart } from './slot-part.ts';

/** A listed key that becomes a string only on demand. It is valid until its table changes. */
export class ArenaKey implements ListedKey {
  readonly view: DataView;
  readonly from: number;
  readonly to: number;
  readonly place: number;
  readonly deadlineMs: number;
  private readonly bytes: Latin1Buffer;

  constructor(entries: Entries, slab: number, at: number) {
    const bytes = (this.bytes = entries.bytes[slab] as Latin1Buffer);
    this.view = entries.views[slab] as DataView;
    this.from = keyStart(bytes, at);
    this.to = this.from + (bytes[at + 1] as number);
    this.place = cursorOfBytes(bytes, this.from, this.to);
    this.deadlineMs = entries.deadlineAt(slab, at);
  }

  get key(): string {
    return this.bytes.latin1Slice(this.from, this.to);
  }
}

/** The keys of a part that have this prefix, by place. They are valid until the table changes. */
export function keysOfPart(entries: Entries, part: SlotPart, prefix: string): ListedKey[] {
  const keys: ListedKey[] = [];
  part.forEachEntry((slab, at) => {
    const bytes = entries.bytes[slab] as Latin1Buffer;
    if (bytes[at + 1] !== longKey) {
      if (keyStartsWith(bytes, at, prefix)) keys.push(new ArenaKey(entries, slab, at));
      return;
    }
    const key = entries.keyAt(slab, at);
    if (!key.startsWith(prefix)) return;
    keys.push({ key, place: cursorOf(key), deadlineMs: entries.deadlineAt(slab, at) });
  });
  return sortedByPlace(keys);
}

function keyStartsWith(bytes: Latin1Buffer, at: number, prefix: string): boolean {
  if ((bytes[at + 1] as number) < prefix.length) return false;
  const from = keyStart(bytes, at);
  for (let i = 0; i < prefix.length; i++) {
    if (bytes[from + i] !== prefix.charCodeAt(i)) return false;
  }
  return true;
}

function byPlace(a: ListedKey, b: ListedKey): number {
  return (a.place === b.place ? a.key < b.key : a.place < b.place) ? -1 : 1;
}

/** Up to this length, an insertion sort beats `Array.sort`, which inlines no comparison. */
const insertedKeysMax = 64;

function sortedByPlace(keys: ListedKey[]): ListedKey[] {
  if (keys.length > insertedKeysMax) return keys.sort(byPlace);
  for (let sorted = 1; sorted < keys.length; sorted++) {
    const next = keys[sorted] as ListedKey;
    let at = sorted;
    for (; at > 0 && byPlace(next, keys[at - 1] as ListedKey) < 0; at--) {
      keys[at] = keys[at - 1] as ListedKey;
    }
    keys[at] = next;
  }
  return keys;
}
