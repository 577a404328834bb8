import {
  Chunk,
  containerBytes,
  itemOf,
  ItemsBuilder,
  itemsOf,
  ItemTree,
  nodeOf,
} from './item-tree.ts';
import type { Figures, Item } from './item-tree.ts';
import type { JsonNumber } from './json-number.ts';

/**
 * A value in a document. Nodes are immutable, so a command builds its result beside the document
 * and changes nothing if it fails. A string is in its escaped form; see `unescapeJsonString`.
 */
export type JsonNode = null | boolean | JsonNumber | string | JsonArray | JsonObject;

/** Access and changes take O(log n). */
export class JsonArray extends ItemTree {
  static of(elements: readonly JsonNode[]): JsonArray {
    return new JsonArray(itemsOf(elements));
  }

  static from(size: number, elementAt: (position: number) => JsonNode): JsonArray {
    const elements = new ItemsBuilder();
    for (let position = 0; position < size; position++) elements.add(elementAt(position));
    return new JsonArray(elements.items());
  }

  get bytes(): number {
    return containerBytes + this.itemBytes;
  }

  get size(): number {
    return this.length;
  }

  valueAt(position: number): JsonNode {
    return this.nodeAt(position);
  }

  forEachValue(visit: (value: JsonNode, position: number) => void): void {
    this.forEachNode(visit);
  }

  withValueAt(position: number, value: JsonNode): JsonArray {
    return new JsonArray(...this.replaced(position, itemOf(value)));
  }

  without(position: number): JsonArray {
    return this.withRange(position, position + 1, []);
  }

  /** A copy in which `elements` replace those from `start` to before `end`. */
  withRange(start: number, end: number, elements: readonly JsonNode[]): JsonArray {
    return new JsonArray(this.spliced(start, end, elements));
  }
}

/** An object with more members finds names through an index. */
const scannedMembersMax = 128;
const indexBytesPerMember = 30;

/** The estimated memory of the index of an object with this many members. */
export function indexBytesOf(size: number): number {
  return size > scannedMembersMax ? size * indexBytesPerMember : 0;
}

/**
 * Finds the members of a large object. Each member has a rank. Unlike its position, the rank stays
 * when an earlier member is removed.
 */
interface NameIndex {
  /** All names in ascending order, and the rank of each. */
  readonly names: JsonArray;
  readonly ranksByName: JsonArray;
  /** The rank of each position. They ascend too. */
  readonly ranks: JsonArray;
}

/** Its nodes are names and values in turn, in the order of insertion. Names are escaped. */
export class JsonObject extends ItemTree {
  /** The first search builds it, and changed copies inherit it. */
  private index: NameIndex | null;

  constructor(items: readonly Item[], figures?: Figures, index: NameIndex | null = null) {
    super(items, figures);
    this.index = index;
  }

  /** @param namesAndValues no name may come twice */
  static of(namesAndValues: readonly JsonNode[]): JsonObject {
    return new JsonObject(itemsOf(namesAndValues));
  }

  get bytes(): number {
    return containerBytes + this.itemBytes + indexBytesOf(this.size);
  }

  get size(): number {
    return this.length / 2;
  }

  nameAt(position: number): string {
    return this.nodeAt(2 * position) as string;
  }

  valueAt(position: number): JsonNode {
    return this.nodeAt(2 * position + 1);
  }

  names(): readonly string[] {
    const names = new Array<string>(this.size);
    this.forEachNode((node, i) => {
      if (i % 2 === 0) names[i / 2] = node as string;
    });
    return names;
  }

  forEachValue(visit: (value: JsonNode, position: number) => void): void {
    this.forEachNode((node, i) => {
      if (i % 2 === 1) visit(node, i >>> 1);
    });
  }

  /** -1 if there is no such member. */
  positionOf(name: string): number {
    if (this.size <= scannedMembersMax) return scan(this.items, name, 0);
    const { names, ranksByName, ranks } = (this.index ??= indexOf(this.names()));
    const at = countBelow(names, name);
    if (at === names.size || names.valueAt(at) !== name) return -1;
    return countBelow(ranks, ranksByName.valueAt(at) as number);
  }

  withValueAt(position: number, value: JsonNode): JsonObject {
    const [items, figures] = this.replaced(2 * position + 1, itemOf(value));
    return new JsonObject(items, figures, this.index);
  }

  /** A copy with a further member, whose name must be new. */
  withMember(name: string, value: JsonNode): JsonObject {
    const items = this.spliced(this.length, this.length, [name, value]);
    if (this.index === null) return new JsonObject(items);
    const { names, ranksByName, ranks } = this.index;
    const at = countBelow(names, name);
    const rank = (ranks.valueAt(ranks.size - 1) as number) + 1;
    return new JsonObject(items, undefined, {
      names: names.withRange(at, at, [name]),
      ranksByName: ranksByName.withRange(at, at, [rank]),
      ranks: ranks.withRange(ranks.size, ranks.size, [rank]),
    });
  }

  without(position: number): JsonObject {
    const items = this.spliced(2 * position, 2 * position + 2, []);
    if (this.index === null || this.size <= scannedMembersMax) return new JsonObject(items);
    const { names, ranksByName, ranks } = this.index;
    const at = countBelow(names, this.nameAt(position));
    return new JsonObject(items, undefined, {
      names: names.without(at),
      ranksByName: ranksByName.without(at),
      ranks: ranks.without(position),
    });
  }
}

/** Searches the items that follow `offset` nodes of an object. Returns a position or -1. */
function scan(items: readonly Item[], name: string, offset: number): number {
  if (items[0] instanceof Chunk) {
    let start = offset;
    for (const chunk of items as readonly Chunk[]) {
      const position = scan(chunk.items, name, start);
      if (position >= 0) return position;
      start += chunk.length;
    }
    return -1;
  }
  for (let i = offset % 2; i < items.length; i += 2) {
    const item = items[i] as Item;
    if ((typeof item === 'string' ? item : nodeOf(item)) === name) return (offset + i) / 2;
  }
  return -1;
}

function indexOf(names: readonly string[]): NameIndex {
  const sorted = names.map((_, position) => position);
  sorted.sort((a, b) => ((names[a] as string) < (names[b] as string) ? -1 : 1));
  return {
    names: JsonArray.from(names.length, (i) => names[sorted[i] as number] as string),
    ranksByName: JsonArray.of(sorted),
    ranks: JsonArray.from(names.length, (position) => position),
  };
}

/** The number of elements of an ascending array that are less than `key`. */
function countBelow<Key extends string | number>(sorted: JsonArray, key: Key): number {
  let low = 0;
  let high = sorted.size;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted.valueAt(middle) as Key) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
