import { PartList } from '../part/part-list.ts';
import type { NumberedPart } from '../part/part-list.ts';
import type { Part, PartOwner, PartTracker } from '../part/part.ts';
import { formatJson } from './format-json.ts';
import { bytesOf, Chunk, inlineBytesMax, ItemTree, LongString } from './item-tree.ts';
import type { Item } from './item-tree.ts';
import { JsonArray, JsonObject } from './json-node.ts';
import type { JsonNode } from './json-node.ts';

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

  /** @param document its own part 0, which refers to the root */
  constructor(document: PartOwner & NumberedPart, tracker: PartTracker) {
    this.list = new PartList(document, () => null);
    this.list.trackBy(tracker);
    this.list.add(document);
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
    if (item instanceof ItemTree) for (const inner of item.items) this.release(inner);
  }

  add(id: number, item: LargeItem, references: number): void {
    const part: JsonPart = { index: 0, epoch: 0, captured: null, id, item, references };
    this.#nextId = Math.max(this.#nextId, id + 1);
    this.#byItem.set(item, part);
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
export function isLarge(item: Item): boolean {
  if (typeof item !== 'object') return false;
  return bytesOf(item) > inlineBytesMax || (item instanceof Chunk && item.hasChunks);
}

function kindOf(tree: ItemTree): number {
  if (tree instanceof Chunk) return jsonPartKinds.chunk;
  return tree instanceof JsonObject ? jsonPartKinds.object : jsonPartKinds.array;
}
