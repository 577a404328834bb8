import { grownArrayBytes, mapBytes, objectBytes } from '../memory/heap-bytes.ts';
import { PartList } from '../part/part-list.ts';
import type { NumberedPart } from '../part/part-list.ts';
import type { Part, PartOwner, PartTracker } from '../part/part.ts';
import { formatJson } from './format-json.ts';
import {
  bytesOf,
  Chunk,
  chunkOf,
  inlineBytesMax,
  itemOf,
  ItemTree,
  LongString,
  savedBytesOf,
} from './item-tree.ts';
import type { Item } from './item-tree.ts';
import { JsonError } from './json-limits.ts';
import { JsonArray, JsonObject } from './json-node.ts';
import type { JsonNode } from './json-node.ts';
import { parseJson } from './parse-json.ts';

/** What a part holds. Checkpoints store these numbers, so never change one. */
export const jsonPartKinds = { root: 0, array: 1, object: 2, chunk: 3, string: 4 } as const;

/**
 * A part as a checkpoint stores it. Each item is the id of another part, or JSON. `hasChunks` is 1
 * if such JSON is an array that stands for a chunk. The only item of a string is its escaped text.
 */
export type JsonPartContent = readonly [
  kind: number,
  id: number,
  hasChunks: number,
  ...items: (string | number)[],
];

/** An item that is too large to be written together with its parent. */
export type LargeItem = ItemTree | LongString;

export interface JsonPart extends NumberedPart {
  /** Other parts refer to this one by its id, because its number may change. */
  readonly id: number;
  readonly item: LargeItem;
  /** The number of places in other parts that hold the item. */
  references: number;
}

/**
 * The parts of a large document: one for each large item. Items are immutable, so a change adds
 * the parts on the way from the root to the changed place, and removes those that were there.
 */
export class JsonParts {
  readonly list: PartList;
  readonly #byItem = new Map<Item, JsonPart>();
  #nextId = 1;
  #savedBytes = 0;

  /** @param document its own part 0, which refers to the root */
  constructor(document: PartOwner & NumberedPart, tracker: PartTracker) {
    this.list = new PartList(document, () => null);
    this.list.trackBy(tracker);
    this.list.add(document);
  }

  /** The memory beside the items, less what packed floats save. */
  get heapBytes(): number {
    const { count } = this.list;
    return (
      objectBytes(4) +
      objectBytes(6) +
      mapBytes(count) +
      grownArrayBytes(count) +
      count * objectBytes(6) -
      this.#savedBytes
    );
  }

  /** Counts a reference to an item. The first one makes parts of it and of its large items. */
  retain(item: Item): void {
    if (!isLarge(item)) return;
    const known = this.#byItem.get(item);
    if (known !== undefined) {
      known.references++;
      return;
    }
    if (item instanceof ItemTree) for (const inner of item.items) this.retain(inner);
    this.add(this.#nextId, item as LargeItem, 1);
  }

  release(item: Item): void {
    const part = isLarge(item) ? this.#byItem.get(item) : undefined;
    if (part === undefined || --part.references > 0) return;
    // A cut may capture the part now, which needs the ids of the parts below it.
    this.list.remove(part);
    this.#byItem.delete(item);
    this.#savedBytes -= savedBytesIn(part.item);
    if (item instanceof ItemTree) for (const inner of item.items) this.release(inner);
  }

  add(id: number, item: LargeItem, references: number): void {
    const part: JsonPart = { index: 0, epoch: 0, captured: null, id, item, references };
    this.#nextId = Math.max(this.#nextId, id + 1);
    this.#byItem.set(item, part);
    this.#savedBytes += savedBytesIn(item);
    this.list.add(part);
  }

  contentOf(part: Part): JsonPartContent {
    const { id, item } = part as JsonPart;
    if (item instanceof LongString) return [jsonPartKinds.string, id, 0, item.text];
    const items = item.items.map((inner) => this.stored(inner));
    return [kindOf(item), id, item.hasChunks ? 1 : 0, ...items];
  }

  /** An item as its parent's content has it. */
  stored(item: Item): string | number {
    if (isLarge(item)) return (this.#byItem.get(item) as JsonPart).id;
    return formatJson(item instanceof Chunk ? new JsonArray(item.items) : (item as JsonNode));
  }
}

/** JSON cannot show the height of a chunk, so a chunk of chunks is always a part. */
function isLarge(item: Item): boolean {
  if (typeof item !== 'object') return false;
  return bytesOf(item) > inlineBytesMax || (item instanceof Chunk && item.hasChunks);
}

/** It looks no deeper than a change does anyway, so short arrays count as unpacked. */
function savedBytesIn(item: LargeItem): number {
  if (item instanceof LongString || !item.hasChunks) return 0;
  let bytes = 0;
  for (const chunk of item.items) bytes += savedBytesOf(chunk);
  return bytes;
}

function kindOf(tree: ItemTree): number {
  if (tree instanceof Chunk) return jsonPartKinds.chunk;
  return tree instanceof JsonObject ? jsonPartKinds.object : jsonPartKinds.array;
}

/** No document has a longer chain of parts. */
const levelsMax = 1024;

type Steps<Result> = Generator<undefined, Result, undefined>;

export interface RestoredPart {
  readonly content: JsonPartContent;
  /** Null until a reference leads to the part. */
  item: LargeItem | null;
  references: number;
}

/**
 * Builds the items of a stored part, and with them the parts that they refer to. It takes the
 * items out of the contents. Throws a RangeError if the parts do not fit together.
 */
export function* restoreItems(
  content: JsonPartContent,
  partsById: ReadonlyMap<number, RestoredPart>,
  level = 0,
): Steps<Item[]> {
  const [, , hasChunks, ...stored] = content;
  // All texts together take nearly as much memory as the document that grows beside them.
  (content as readonly unknown[] as unknown[]).length -= stored.length;
  const items: Item[] = [];
  for (const entry of stored) {
    if (typeof entry === 'string') {
      items.push(inlineItem(entry, hasChunks === 1));
      continue;
    }
    const part = partsById.get(entry);
    // A part that is referred to while it is being built lies on a cycle.
    const isOnCycle = part?.item === null && part.references > 0;
    if (part === undefined || isOnCycle || level > levelsMax)
      throw new RangeError('a part is missing');
    part.references++;
    part.item ??= yield* largeItem(part.content, partsById, level + 1);
    items.push(part.item);
  }
  const height = heightOf(items[0]);
  if (height > 0 !== (hasChunks === 1) || items.some((item) => heightOf(item) !== height)) {
    throw new RangeError('the chunks of a JSON value differ in height');
  }
  // The copy has no spare capacity.
  return items.slice();
}

function* largeItem(
  content: JsonPartContent,
  partsById: ReadonlyMap<number, RestoredPart>,
  level: number,
): Steps<LargeItem> {
  const [kind, , , text] = content;
  const item =
    kind === jsonPartKinds.string
      ? new LongString(String(text))
      : treeOf(kind, yield* restoreItems(content, partsById, level));
  if (!isLarge(item)) throw new RangeError('a part of a JSON value is too small');
  yield;
  return item;
}

function treeOf(kind: number, items: readonly Item[]): LargeItem {
  if (kind === jsonPartKinds.array) return new JsonArray(items);
  if (kind === jsonPartKinds.chunk) return new Chunk(items);
  const object = new JsonObject(items);
  if (kind === jsonPartKinds.object && object.length % 2 === 0) return object;
  throw new RangeError('a part of a JSON value is of no known kind');
}

function inlineItem(text: string, isChunk: boolean): Item {
  try {
    const node = parseJson(text);
    return isChunk && node instanceof JsonArray ? chunkOf(node.nodes()) : itemOf(node);
  } catch (error) {
    throw error instanceof JsonError ? new RangeError(error.message) : error;
  }
}

function heightOf(item: Item | undefined): number {
  return item instanceof Chunk ? 1 + heightOf(item.items[0]) : 0;
}
