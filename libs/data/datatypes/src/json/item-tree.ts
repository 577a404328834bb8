import { arrayBytes, heapNumberBytes, objectBytes, stringBytes } from '../memory/heap-bytes.ts';
import type { JsonArray, JsonNode, JsonObject } from './json-node.ts';
import { WholeFloat } from './json-number.ts';
import { floatAt, packFloats, unpackFloats } from './packed-floats.ts';

/** The most items that a tree has at one level. A change copies one such list per level. */
const fanOut = 64;
const nodesPerRun = fanOut * fanOut;
const noItems: readonly Item[] = [];

/** An item that takes more memory is a part of its own in checkpoints. */
export const inlineBytesMax = 4096;

/** The reference to an item, with its share of the chunks above it. */
const placeBytes = 10;
/** An empty array or object. */
export const containerBytes = placeBytes + objectBytes(5) + arrayBytes(0);

/** Gives a long string an identity, so that a checkpoint can tell that it has not changed. */
export class LongString {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** What a tree holds. */
export type Item = JsonNode | LongString | Chunk;

/**
 * An immutable sequence of nodes. A short one holds them directly. A long one is a B-tree: its
 * items are chunks of equal height. Changed copies share all chunks that stay the same.
 *
 * The figures of a tree depend on its nodes alone, never on how they are divided into chunks.
 */
export abstract class ItemTree {
  private readonly ownItems: readonly Item[];
  /** The number of nodes. */
  readonly length: number;
  /** The estimated memory of the nodes. */
  readonly itemBytes: number;
  /** The nesting of arrays and objects among the nodes. */
  readonly itemDepth: number;

  constructor(items: readonly Item[], { length, itemBytes, itemDepth } = figuresOf(items)) {
    this.ownItems = items;
    this.length = length;
    this.itemBytes = itemBytes;
    this.itemDepth = itemDepth;
  }

  /** A packed tree decodes them when they are first needed. */
  get items(): readonly Item[] {
    return this.ownItems;
  }

  /** The estimated memory. */
  abstract get bytes(): number;

  /** The nesting of arrays and objects. */
  get depth(): number {
    return this.itemDepth + 1;
  }

  /** The number of its items. */
  get width(): number {
    return this.items.length;
  }

  get hasChunks(): boolean {
    return this.items[0] instanceof Chunk;
  }

  /** The node at a position that exists. */
  nodeAt(position: number): JsonNode {
    const { items } = this;
    let chunk = items[0];
    if (!(chunk instanceof Chunk)) return nodeOf(items[position] as Item);
    let rest = position;
    for (let i = 1; rest >= chunk.length; i++) {
      rest -= chunk.length;
      chunk = items[i] as Chunk;
    }
    return chunk.nodeAt(rest);
  }

  /** Visits all nodes in order. Unlike {@link nodes}, it needs no memory for a long sequence. */
  forEachNode(visit: (node: JsonNode, position: number) => void, offset = 0): void {
    let position = offset;
    for (const item of this.items) {
      if (item instanceof Chunk) {
        item.forEachNode(visit, position);
        position += item.length;
      } else visit(nodeOf(item), position++);
    }
  }

  /** All nodes in order. */
  nodes(): readonly JsonNode[] {
    const isPlain = this.itemBytes <= inlineBytesMax && !this.hasChunks;
    if (isPlain) return this.items as readonly JsonNode[];
    const nodes: JsonNode[] = [];
    this.forEachNode((node) => nodes.push(node));
    return nodes;
  }

  /** What the constructor needs for a copy with another node at a position. */
  protected replaced(position: number, item: Item): [items: Item[], figures: Figures] {
    const items = this.items.slice();
    let at = position;
    let added = item;
    if (this.hasChunks) {
      let rest = position;
      for (at = 0; rest >= (items[at] as Chunk).length; at++) rest -= (items[at] as Chunk).length;
      added = new Chunk(...(items[at] as ItemTree).replaced(rest, item));
    }
    const removed = items[at] as Item;
    items[at] = added;
    if (depthOf(added) < depthOf(removed)) return [items, figuresOf(items)];
    const itemBytes = this.itemBytes + bytesOf(added) - bytesOf(removed);
    const itemDepth = Math.max(this.itemDepth, depthOf(added));
    return [items, { length: this.length, itemBytes, itemDepth }];
  }

  /** The items of a copy in which `nodes` replace those from `start` to before `end`. */
  protected spliced(start: number, end: number, nodes: readonly JsonNode[]): readonly Item[] {
    return balanced(splice(this.items, start, end, nodes.map(itemOf)));
  }
}

/** A stretch of a long array or object. */
export class Chunk extends ItemTree {
  get bytes(): number {
    return this.itemBytes;
  }

  override get depth(): number {
    return this.itemDepth;
  }
}

/** A chunk of numbers, as in an embedding. It has the figures that its items would have. */
class FloatChunk extends Chunk {
  readonly packed: string;

  constructor(packed: string, figures: Figures) {
    super(noItems, figures);
    this.packed = packed;
  }

  override get items(): readonly Item[] {
    return unpackFloats(this.packed, this.length);
  }

  override get width(): number {
    return this.length;
  }

  override get hasChunks(): boolean {
    return false;
  }

  override nodeAt(position: number): JsonNode {
    return floatAt(this.packed, this.length, position);
  }
}

export function chunkOf(items: readonly Item[]): Chunk {
  const packed = packFloats(items);
  return packed === null ? new Chunk(items) : new FloatChunk(packed, figuresOf(items));
}

/** How much less memory than `bytesOf` says an item takes on this node, without its own items. */
export function savedBytesOf(item: Item): number {
  if (!(item instanceof FloatChunk)) return 0;
  return item.itemBytes - placeBytes - objectBytes(5) - stringBytes(item.packed.length);
}

export interface Figures {
  readonly length: number;
  readonly itemBytes: number;
  readonly itemDepth: number;
}

/** The items of a tree of these nodes. */
export function itemsOf(nodes: readonly JsonNode[]): readonly Item[] {
  if (nodes.length <= nodesPerRun) return balanced(nodes.map(itemOf));
  const builder = new ItemsBuilder();
  for (const node of nodes) builder.add(node);
  return builder.items();
}

/** Collects the items of a tree. It never holds a list of all nodes beside their chunks. */
export class ItemsBuilder {
  length = 0;
  private chunks: Chunk[] | null = null;
  private run: Item[] = [];

  add(node: JsonNode): void {
    this.length++;
    if (this.run.push(itemOf(node)) < nodesPerRun) return;
    (this.chunks ??= []).push(...chunksOf(this.run));
    this.run = [];
  }

  items(): readonly Item[] {
    // The copy has no spare capacity.
    return balanced(this.chunks?.concat(chunksOf(this.run)) ?? this.run.slice());
  }
}

export function itemOf(node: JsonNode): Item {
  const isLong = typeof node === 'string' && bytesOf(node) > inlineBytesMax;
  return isLong ? new LongString(node) : node;
}

export function nodeOf(item: Item): JsonNode {
  return item instanceof LongString ? item.text : (item as JsonNode);
}

/**
 * The estimated memory of an item. Limits and scripts depend on this figure, so any change of it
 * needs a new revision.
 */
export function bytesOf(item: Item): number {
  switch (typeof item) {
    case 'string':
      return stringItemBytes(item.length);
    case 'number':
      // Only a short integer fits into its place, both in memory and as text.
      return Number.isInteger(item) && item > -1e8 && item < 1e9
        ? placeBytes
        : placeBytes + heapNumberBytes;
    case 'bigint':
      return placeBytes + objectBytes(0);
    default:
      if (item instanceof ItemTree) return item.bytes;
      if (item instanceof LongString) return bytesOf(item.text);
      return item instanceof WholeFloat
        ? placeBytes + objectBytes(1) + heapNumberBytes
        : placeBytes;
  }
}

export function stringItemBytes(length: number): number {
  return placeBytes + stringBytes(length);
}

/** The memory of a copy with changes in so many places, without what it shares with the tree. */
export function copyBytesOf({ length }: ItemTree, changes = 1): number {
  return containerBytes + placeBytes * Math.min(length, fanOut * changes);
}

export function depthOf(item: Item): number {
  return item instanceof ItemTree ? item.depth : 0;
}

export function isJsonContainer(node: JsonNode): node is JsonArray | JsonObject {
  return node instanceof ItemTree;
}

function figuresOf(items: readonly Item[]): Figures {
  let length = 0;
  let itemBytes = 0;
  let itemDepth = 0;
  for (const item of items) {
    length += item instanceof Chunk ? item.length : 1;
    itemBytes += bytesOf(item);
    itemDepth = Math.max(itemDepth, depthOf(item));
  }
  return { length, itemBytes, itemDepth };
}

/** Adds or removes levels until the top has from two to `fanOut` chunks, or only nodes. */
function balanced(level: readonly Item[]): readonly Item[] {
  let items = level;
  while (items.length > fanOut) items = chunksOf(items);
  while (items.length === 1 && items[0] instanceof Chunk) items = items[0].items;
  return items;
}

function chunksOf(items: readonly Item[]): Chunk[] {
  const size = Math.ceil(items.length / Math.ceil(items.length / fanOut));
  const chunks: Chunk[] = [];
  for (let at = 0; at < items.length; at += size) {
    chunks.push(chunkOf(items.slice(at, at + size)));
  }
  return chunks;
}

/** The result has the height of `items`, and any length. */
function splice(items: readonly Item[], start: number, end: number, added: Item[]): Item[] {
  if (!(items[0] instanceof Chunk)) return items.slice(0, start).concat(added, items.slice(end));
  const result: Chunk[] = [];
  let unplaced = added;
  let offset = 0;
  for (const chunk of items as readonly Chunk[]) {
    const from = Math.max(0, start - offset);
    const to = Math.min(chunk.length, end - offset);
    offset += chunk.length;
    const takesAdded = unplaced.length > 0 && from <= chunk.length;
    if (!takesAdded && from >= to) append(result, chunk);
    else if (takesAdded || to - from < chunk.length) {
      for (const piece of chunksOf(splice(chunk.items, from, to, unplaced))) append(result, piece);
      unplaced = [];
    }
  }
  return result;
}

/** Small neighbours merge, so that removals cannot leave a tree of nearly empty chunks. */
function append(chunks: Chunk[], chunk: Chunk): void {
  const last = chunks.at(-1);
  if (last === undefined || last.width + chunk.width > fanOut / 2) chunks.push(chunk);
  else chunks[chunks.length - 1] = new Chunk(last.items.concat(chunk.items));
}
