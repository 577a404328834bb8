import { CompactValue, compactValueFields } from '../encoding/compact-value.ts';
import { isWithinLimits, limitsForPacking, unpackedLimits } from '../encoding/packing-limits.ts';
import { objectBytes, stringBytes, usageBytes } from '../memory/heap-bytes.ts';
import type { PageableValue, Pager } from '../part/pager.ts';
import { atOnce } from '../part/part.ts';
import type { Part } from '../part/part.ts';
import { unshared } from '../string/byte-strings.ts';
import {
  elementAtPosition,
  endOf,
  readElement,
  skipElements,
  spliceElement,
  writeElementRange,
} from '../string/element-bytes.ts';
import type { ElementSink } from '../string/element-sink.ts';
import { PackedBytes, packedBytesOverhead } from '../string/packed-bytes.ts';
import { numbersOf, packedLength, packElements, visitElements } from '../string/packed-elements.ts';
import type { Workspace } from '../string/workspace.ts';
import { ListLeaf } from './list-leaf.ts';
import { ListTree } from './list-tree.ts';
import { PositionSearch } from './position-search.ts';
import type { SearchLimits } from './position-search.ts';

/** A list with more elements or bytes uses a tree, because each change rewrites the whole text. */
const smallElementsMax = 64;
const smallBytesMax = 2048;
const smallLimits = { elementsMax: smallElementsMax, bytesMax: smallBytesMax };

const listBytes = objectBytes(compactValueFields + 1);
const usageModel = {
  valueBytes: 56,
  packedElementsMax: 64,
  packedBytesMax: 2048,
  packedElementBytes: 1,
  elementBytes: 2,
};

/**
 * The value of a Redis list: byte strings in order. Changes at the ends are cheap, and access by
 * index takes O(log n). Positions start at 0 and must be in the list unless noted. A list in a
 * database is never empty.
 *
 * A few short elements are packed into one string; larger lists use a tree. Returned strings may
 * share the memory of others. Copy a string (`unshared`) before you keep it.
 */
export class ListValue extends CompactValue<ListTree> implements PageableValue {
  /** Number of elements while they are packed. */
  private count = 0;

  get type() {
    return 'list' as const;
  }

  get size(): number {
    const { body } = this;
    return body instanceof PackedBytes ? this.count : body.size;
  }

  /** Total length of all elements. */
  get bytes(): number {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return body.bytes;
    let bytes = 0;
    visitElements(body.toText(), 0, this.count, ({ length }) => (bytes += length));
    return bytes;
  }

  /** Estimated memory in bytes. */
  get memoryBytes(): number {
    const { body } = this;
    return (
      listBytes + (body instanceof PackedBytes ? stringBytes(body.byteLength) : body.memoryBytes)
    );
  }

  /** The memory on this node. */
  get heapBytes(): number {
    const { body } = this;
    return body instanceof PackedBytes
      ? this.memoryBytes + packedBytesOverhead
      : listBytes + body.heapBytes;
  }

  /** As `memoryBytes`, but from the content alone. */
  get usageBytes(): number {
    return usageBytes(usageModel, this.size, this.bytes);
  }

  pushFirst(element: string): void {
    const { body } = this;
    if (body instanceof PackedBytes) this.replace(body, 0, 0, element);
    else body.pushFirst(element);
  }

  pushLast(element: string): void {
    const { body } = this;
    if (body instanceof PackedBytes) this.replace(body, this.count, 0, element);
    else body.pushLast(element);
  }

  /** Removes and returns the first element; undefined if the list is empty. */
  popFirst(): string | undefined {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return this.packedIfSmall(body, body.popFirst());
    return this.count === 0 ? undefined : this.takeOut(body, 0);
  }

  /** Removes and returns the last element; undefined if the list is empty. */
  popLast(): string | undefined {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return this.packedIfSmall(body, body.popLast());
    return this.count === 0 ? undefined : this.takeOut(body, this.count - 1);
  }

  /** Removes up to `count` elements from one end, and returns them in the order of removal. */
  popSeveral(isFirst: boolean, count: number): string[] {
    const popped: string[] = [];
    let left = Math.min(count, this.size);
    for (; left === 1 || (left > 0 && this.packedBytes === null); left--) {
      popped.push((isFirst ? this.popFirst() : this.popLast()) as string);
    }
    if (left === 0) return popped;
    // The other packed elements move only once.
    const position = isFirst ? 0 : this.size - left;
    const rest = this.elements(position, left);
    this.removeRange(position, left);
    popped.push(...(isFirst ? rest : rest.reverse()));
    return popped;
  }

  /** The element at a position; undefined past the end. */
  get(position: number): string | undefined {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return body.get(position);
    return position < this.count ? elementAtPosition(body.read(), position) : undefined;
  }

  set(position: number, element: string): void {
    const { body } = this;
    if (body instanceof PackedBytes) return this.replace(body, position, 1, element);
    body.set(position, element);
    this.packIfSmall(body);
  }

  /** Inserts before the element at a position, or at the end. */
  insert(position: number, element: string): void {
    const { body } = this;
    if (body instanceof PackedBytes) this.replace(body, position, 0, element);
    else body.insert(position, element);
  }

  /** Removes `count` existing elements, starting at a position. */
  removeRange(position: number, count: number): void {
    const { body } = this;
    if (count <= 0) return;
    if (!(body instanceof PackedBytes)) {
      body.removeRange(position, count);
      this.packIfSmall(body);
      return;
    }
    this.willChange();
    this.removeAt(body, this.offsetOf(body.read(), position), count);
  }

  /**
   * Calls back for up to `count` elements, starting at a position. The list must not change
   * meanwhile.
   */
  forRange(position: number, count: number, visit: (element: string) => void): void {
    const { body } = this;
    if (count <= 0) return;
    if (!(body instanceof PackedBytes))
      body.forLeaves(position, count, (leaf, from, to) => leaf.visit(from, to, visit));
    else visitElements(body.toText(), position, Math.min(this.count, position + count), visit);
  }

  /** Gives `count` existing elements to a sink, starting at a position. */
  writeRange(position: number, count: number, sink: ElementSink): void {
    const { body } = this;
    if (body instanceof PackedBytes) writeElementRange(body.read(), position, count, sink);
    else body.forLeaves(position, count, (leaf, from, to) => leaf.write(from, to, sink));
  }

  /**
   * The positions of elements equal to this one, searched from the start or backwards from the end.
   */
  positionsOf(element: string, isBackwards: boolean, limits: SearchLimits = {}): number[] {
    const { body } = this;
    const search = new PositionSearch(this.size, isBackwards, limits);
    if (body instanceof PackedBytes) search.take(0, numbersOf(body.toText(), element));
    else body.find(element, isBackwards, search);
    return search.found;
  }

  /** An independent copy. */
  clone(): ListValue {
    const { body } = this;
    if (!(body instanceof PackedBytes)) return atOnce(ListValue.of(body.copies()));
    const copy = new ListValue(body.toText());
    copy.count = this.count;
    copy.wasUnpacked = this.wasUnpacked;
    return copy;
  }

  /** The length of {@link packedText}; -1 if the list should not be packed. */
  packedTextBytes(): number {
    const { body } = this;
    if (body instanceof PackedBytes) return body.byteLength;
    const limits = limitsForPacking(this.wasUnpacked);
    const { size, onlyLeaf } = body;
    if (onlyLeaf === null || !isWithinLimits(limits, size, body.bytes + size)) return -1;
    const bytes = onlyLeaf.elements().reduce((sum, element) => sum + packedLength(element), 0);
    return bytes <= limits.bytesMax ? bytes : -1;
  }

  /** The elements as one string. Requires that {@link packedTextBytes} is not -1. */
  packedText(): string {
    return this.body instanceof PackedBytes ? this.body.toText() : packElements(this.elements());
  }

  /** A list from its {@link packedText}. */
  static unpacked(content: string | Workspace, size: number): ListValue {
    const list = new ListValue(content);
    list.count = size;
    list.wasUnpacked = true;
    return list;
  }

  /** `Leaf.nextNumber`, and the elements. */
  contentOf(part: Part): readonly unknown[] {
    if (part instanceof ListLeaf) return [part.nextNumber, ...part.elements()];
    return [0, ...this.elements()];
  }

  get pager(): Pager | null {
    return this.body instanceof PackedBytes ? null : this.body.partList.pager;
  }

  get pagedBytes(): number {
    return this.pager === null ? 0 : this.bytes + this.size;
  }

  pageBy(pager: Pager): void {
    if (!(this.body instanceof PackedBytes)) this.body.partList.pageBy(pager);
  }

  outlineOf(part: Part): readonly number[] {
    const { nextNumber, size, bytes } = part as ListLeaf;
    return [nextNumber, size, bytes];
  }

  /** Restores a part from its {@link outlineOf}, without its content. */
  static outlinedLeaf(index: number, nextNumber: number, size: number, bytes: number): ListLeaf {
    return ListLeaf.outlined(size, bytes).placed(index, nextNumber);
  }

  /** Restores a stored part. */
  static leafOf(index: number, nextNumber: number, items: string[]): ListLeaf {
    return ListLeaf.of(items).placed(index, nextNumber);
  }

  /**
   * Builds a list from all its parts by number, in steps. Throws a RangeError if they do not fit
   * together.
   */
  static *of(leaves: readonly ListLeaf[]): Generator<undefined, ListValue, undefined> {
    const list = new ListValue();
    const tree = new ListTree(list);
    yield* tree.restore(leaves);
    list.body = tree;
    list.packUpTo(tree, smallElementsMax, smallBytesMax);
    return list;
  }

  private elements(position = 0, count = this.size): string[] {
    const elements: string[] = [];
    this.forRange(position, count, (element) => elements.push(element));
    return elements;
  }

  private offsetOf({ bytes, from, to }: Workspace, position: number): number {
    return position === this.count ? to : skipElements(bytes, from, position);
  }

  private takeOut(packed: PackedBytes, position: number): string {
    this.willChange();
    const space = packed.read();
    const at = this.offsetOf(space, position);
    const element = readElement(space.bytes, at);
    this.removeAt(packed, at, 1);
    return element;
  }

  private removeAt(packed: PackedBytes, at: number, count: number): void {
    const space = packed.edit();
    space.splice(at, skipElements(space.bytes, at, count), 0);
    this.count -= count;
    packed.commit();
  }

  /** Replaces one packed element, or none, with an element. */
  private replace(packed: PackedBytes, position: number, removed: 0 | 1, element: string): void {
    this.willChange();
    const space = packed.edit();
    const start = this.offsetOf(space, position);
    const end = removed === 0 ? start : endOf(space.bytes, start);
    const count = this.count + 1 - removed;
    const bytes = space.length - (end - start) + packedLength(element);
    if (isWithinLimits(this.wasUnpacked ? unpackedLimits : smallLimits, count, bytes)) {
      spliceElement(space, start, end, element);
      this.count = count;
      return packed.commit();
    }
    const elements = this.elements().map(unshared).toSpliced(position, removed, element);
    const tree = this.outgrow(new ListTree(this));
    this.count = 0;
    for (const each of elements) tree.pushLast(each);
  }

  private packedIfSmall<T>(tree: ListTree, result: T): T {
    this.packIfSmall(tree);
    return result;
  }

  /**
   * Must be called after elements of the tree were removed or replaced. Repacks only below half the
   * limit, so a list near the limit does not flip between the two encodings.
   */
  private packIfSmall(tree: ListTree): void {
    this.packUpTo(tree, smallElementsMax / 2, smallBytesMax / 2);
  }

  private packUpTo({ size, bytes, onlyLeaf }: ListTree, elementsMax: number, bytesMax: number) {
    if (onlyLeaf === null || size > elementsMax || bytes > bytesMax) return;
    const elements = onlyLeaf.elements();
    if (elements.reduce((sum, element) => sum + packedLength(element), 0) > bytesMax) return;
    this.shrink(onlyLeaf, packElements(elements));
    this.count = size;
  }
}

/** A list that may be read but not changed. */
export type ReadonlyListValue = Pick<
  ListValue,
  | 'type'
  | 'size'
  | 'bytes'
  | 'memoryBytes'
  | 'heapBytes'
  | 'usageBytes'
  | 'get'
  | 'forRange'
  | 'writeRange'
  | 'positionsOf'
  | 'clone'
>;
