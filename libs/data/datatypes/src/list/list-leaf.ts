import { arrayBytes } from '../memory/heap-bytes.ts';
import { PagedLeaf } from '../part/pager.ts';
import { writeElementRange } from '../string/element-bytes.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { scratchWith } from '../string/packed-bytes.ts';
import {
  elementAt,
  endAt,
  numbersOf,
  packedBytesMax,
  packedElementsMax,
  packElement,
  packElements,
  placeOf,
  rejoined,
  visitElements,
} from '../string/packed-elements.ts';

/** The largest number of elements in a leaf. */
const elementsMax = packedElementsMax;
/**
 * A leaf with several elements splits above this size, which is that of a node in Redis's
 * quicklist.
 */
const bytesMax = packedBytesMax;
/** Memory of a string apart from its characters, minus the length byte of the packed form. */
const openElementBytes = 19;
/** So few elements are not worth copying a packed leaf into a workspace. */
const slicedMax = 4;
/** An open leaf is packed when replies have read it this many times over without a change. */
const readsBeforePacking = 4;

/**
 * A run of a list's elements. It is open (an array of strings) where changes are likely, and packed
 * (one string for all elements) otherwise. Changes at the start of an array move everything after
 * it, so an open leaf that changes at its start stores its elements in reverse.
 */
export class ListLeaf extends PagedLeaf {
  /** null while the leaf is packed. */
  private items: string[] | null = [];
  /** Whether the last item is the first element. */
  private isReversed = false;
  private text = '';
  /** Number of elements while the leaf is packed. */
  private count = 0;
  /** Total length of all elements. */
  bytes = 0;
  /**
   * The position of the last insertion. A list that grows at one end then leaves full leaves
   * behind.
   */
  private inserted = 0;
  /** The elements that replies have taken since the leaf was last opened for a change. */
  private readElements = 0;
  /** Reads differ between members, so such a leaf still counts as open in all figures. */
  private isPackedForReads = false;

  /** A packed leaf with these elements. */
  static of(elements: string[]): ListLeaf {
    const leaf = new ListLeaf();
    leaf.items = elements;
    leaf.bytes = bytesOf(elements);
    leaf.pack();
    return leaf;
  }

  /** A leaf without its content. */
  static outlined(size: number, bytes: number): ListLeaf {
    const leaf = new ListLeaf();
    leaf.items = null;
    leaf.count = size;
    leaf.bytes = bytes;
    return leaf;
  }

  /** Sets the leaf's number and its stored `Leaf.storedNext`, and returns the leaf. */
  placed(index: number, nextNumber: number): this {
    this.index = index;
    this.storedNext = nextNumber;
    return this;
  }

  get size(): number {
    return this.items === null ? this.count : this.items.length;
  }

  get isFull(): boolean {
    const { size } = this;
    return size > elementsMax || (this.bytes > bytesMax && size > 1);
  }

  get isSparse(): boolean {
    return this.size < elementsMax / 4 && this.bytes < bytesMax / 4;
  }

  private get countsAsPacked(): boolean {
    return this.items === null && !this.isPackedForReads;
  }

  /** Additional memory while the leaf is open. */
  get openBytes(): number {
    return this.countsAsPacked ? 0 : arrayBytes(this.size) + this.size * openElementBytes;
  }

  /** About what an open leaf takes beyond that: spare room, and the headers of slices. */
  get spareBytes(): number {
    return this.countsAsPacked ? 0 : arrayBytes(Math.min(elementsMax, elementsMax / 2 + this.size));
  }

  get contentBytes(): number {
    return this.bytes + this.size + this.openBytes;
  }

  unload(): void {
    this.count = this.size;
    this.isPackedForReads = false;
    this.items = null;
    this.text = '';
  }

  fill({ size, bytes, items, text }: ListLeaf): void {
    if (size !== this.size || bytes !== this.bytes) throw new RangeError('a leaf has a wrong size');
    this.items = items;
    this.text = text;
    this.isReversed = false;
  }

  /** Packs the elements into one string, unless they are too long. */
  pack(): void {
    this.isPackedForReads = false;
    const { items } = this;
    if (items === null || items.length > elementsMax || this.bytes > bytesMax) return;
    this.text = packElements(this.inOrder(items));
    this.count = items.length;
    this.items = null;
  }

  /**
   * Unpacks the elements into an array.
   *
   * @param isReversed whether changes are more likely at the start than at the end. An array with
   *   several elements keeps its direction.
   */
  open(isReversed = this.isReversed): string[] {
    this.loadForChange();
    this.readElements = 0;
    let { items } = this;
    if (items === null) {
      items = this.elements() as string[];
      if (isReversed) items.reverse();
      this.items = items;
      this.text = '';
      this.isReversed = isReversed;
    } else if (items.length < 2) this.isReversed = isReversed;
    return items;
  }

  at(offset: number): string | undefined {
    this.load();
    const { items } = this;
    if (items !== null) return items[this.isReversed ? items.length - 1 - offset : offset];
    return offset < this.count ? elementAt(this.text, placeOf(this.text, offset)) : undefined;
  }

  /** Calls back for the elements of an existing range of offsets. */
  visit(from: number, to: number, visit: (element: string) => void): void {
    this.load();
    const { items } = this;
    if (items === null) visitElements(this.text, from, to, visit);
    else for (let i = from; i < to; i++) visit(this.at(i) as string);
  }

  /** Works like {@link visit} for a sink. */
  write(from: number, to: number, sink: ElementSink): void {
    this.load();
    const { items, text, isReversed } = this;
    if (items !== null) {
      const last = items.length - 1;
      for (let i = from; i < to; i++) sink.text(items[isReversed ? last - i : i] as string);
      if (to - from > slicedMax) this.wasRead(to - from);
    } else if (sink.takesBytes && to - from > slicedMax) {
      writeElementRange(scratchWith(text), from, to - from, sink);
    } else visitElements(text, from, to, (element) => sink.text(element));
  }

  /** Returns all elements. The caller must not change the array. */
  elements(): readonly string[] {
    this.load();
    if (this.items !== null) return this.inOrder(this.items);
    const elements: string[] = [];
    visitElements(this.text, 0, this.count, (element) => elements.push(element));
    return elements;
  }

  /** The offsets of elements equal to this one, ascending. */
  offsetsOf(element: string): number[] {
    this.load();
    const { items } = this;
    if (items === null) return numbersOf(this.text, element);
    const found: number[] = [];
    for (let i = 0; i < items.length; i++) if (this.at(i) === element) found.push(i);
    return found;
  }

  /** A packed copy. */
  copy(): ListLeaf {
    this.load();
    if (this.items !== null) return ListLeaf.of(this.inOrder(this.items).slice());
    const copy = new ListLeaf();
    copy.items = null;
    copy.text = this.text;
    copy.count = this.count;
    copy.bytes = this.bytes;
    return copy;
  }

  insert(offset: number, element: string): void {
    this.loadForChange();
    const { items } = this;
    if (items === null && element.length <= bytesMax) {
      const at = placeOf(this.text, offset);
      this.replace(at, at, packElement(element));
      this.count++;
    } else {
      const items = this.open();
      const at = this.isReversed ? items.length - offset : offset;
      if (at === items.length) items.push(element);
      else if (at === 0) items.unshift(element);
      else items.splice(at, 0, element);
    }
    this.bytes += element.length;
    this.inserted = offset;
  }

  set(offset: number, element: string): void {
    this.loadForChange();
    const before = this.at(offset) as string;
    if (this.items === null && element.length <= bytesMax) {
      const at = placeOf(this.text, offset);
      this.replace(at, endAt(this.text, at), packElement(element));
    } else {
      const items = this.open();
      items[this.isReversed ? items.length - 1 - offset : offset] = element;
    }
    this.bytes += element.length - before.length;
    this.inserted = offset;
  }

  remove(offset: number, count: number): void {
    this.loadForChange();
    const { items } = this;
    if (items !== null) {
      const from = this.isReversed ? items.length - offset - count : offset;
      this.bytes -= bytesOf(items.splice(from, count));
      return;
    }
    const at = placeOf(this.text, offset);
    this.visit(offset, offset + count, ({ length }) => (this.bytes -= length));
    this.replace(at, placeOf(this.text, count, at), '');
    this.count -= count;
  }

  removeFirst(): string {
    this.loadForChange();
    const { items, text } = this;
    const element = items === null ? elementAt(text, 0) : taken(items, this.isReversed);
    if (items === null) {
      this.text = text.slice(endAt(text, 0));
      this.count--;
    }
    this.bytes -= element.length;
    return element;
  }

  removeLast(): string {
    this.loadForChange();
    const { items, text } = this;
    const at = items === null ? placeOf(text, this.count - 1) : 0;
    const element = items === null ? elementAt(text, at) : taken(items, !this.isReversed);
    if (items === null) {
      this.text = text.slice(0, at);
      this.count--;
    }
    this.bytes -= element.length;
    return element;
  }

  split(): ListLeaf {
    this.loadForChange();
    const wasPacked = this.countsAsPacked;
    const items = this.inOrder(this.open());
    const upper = ListLeaf.of(items.splice(this.placeToSplit(items.length)));
    this.items = items;
    this.isReversed = false;
    this.bytes -= upper.bytes;
    if (wasPacked) this.pack();
    return upper;
  }

  canAbsorb(next: ListLeaf): boolean {
    return this.size + next.size <= elementsMax / 2 && this.bytes + next.bytes <= bytesMax / 2;
  }

  absorb(next: ListLeaf): void {
    const added = next.elements();
    this.loadForChange();
    const wasPacked = this.countsAsPacked;
    this.items = [...this.inOrder(this.open()), ...added];
    this.isReversed = false;
    this.bytes += next.bytes;
    if (wasPacked) this.pack();
  }

  /**
   * The items in element order. The caller may change the array only if it replaces the current
   * one.
   */
  private inOrder(items: string[]): string[] {
    return this.isReversed ? items.slice().reverse() : items;
  }

  /** A reply copies packed bytes twice as fast as separate strings. */
  private wasRead(elements: number): void {
    if ((this.readElements += elements) < readsBeforePacking * elementsMax) return;
    this.pack();
    this.isPackedForReads = this.items === null;
  }

  /** Replaces a range of the packed form. */
  private replace(from: number, to: number, packed: string): void {
    this.text = rejoined(this.text.slice(0, from) + packed, this.text.slice(to));
  }

  private placeToSplit(length: number): number {
    if (this.inserted === 0) return 1;
    return this.inserted === length - 1 ? length - 1 : length >> 1;
  }
}

/** Removes the last or the first item. */
function taken(items: string[], isLast: boolean): string {
  return (isLast ? items.pop() : items.shift()) as string;
}

function bytesOf(elements: readonly string[]): number {
  let bytes = 0;
  for (const element of elements) bytes += element.length;
  return bytes;
}
