import { endAt, endsWith, packedLength } from '../../string/packed-elements.ts';
import { bytesOf, depthOf, isJsonContainer, itemsOf } from '../item-tree.ts';
import type { Figures, Item } from '../item-tree.ts';
import { JsonArray, JsonObject } from '../json-node.ts';
import type { JsonNode } from '../json-node.ts';
import {
  containerAt,
  nodeEnd,
  packContainer,
  packedNodeBytesMax,
  packScalar,
  scalarAt,
  tags,
} from './packed-json.ts';

/** Each use of the text walks through it. After this many, decoding it once is cheaper. */
const textUsesMax = 8;
const noItems: readonly Item[] = [];

/** The packed form of a node with up to `packedNodeBytesMax`; see `packed-json.ts`. */
export function packNode(node: JsonNode): string {
  if (!isJsonContainer(node)) return packScalar(node);
  const packed = packedTextOf(node);
  if (packed !== null) return packed;
  let nodes = '';
  for (const inner of node.nodes()) nodes += packNode(inner);
  return packContainer(node instanceof JsonObject ? tags.object : tags.array, node, nodes);
}

/** The packed form of an array or object that came from one; null for others. */
export function packedTextOf(node: JsonArray | JsonObject): string | null {
  return node instanceof PackedObject || node instanceof PackedArray ? node.packed.text : null;
}

/**
 * The node at an offset. An array or object decodes only what is read, so a command that follows a
 * path does not pay for the rest of the document.
 */
export function unpackNode(text: string, at = 0): JsonNode {
  const tag = text.charCodeAt(at);
  if (tag !== tags.array && tag !== tags.object) return scalarAt(text, at);
  const packed = new PackedNodes(text.slice(at, nodeEnd(text, at)), 0);
  return tag === tags.array ? new PackedArray(packed) : new PackedObject(packed);
}

/** An array or object that was unpacked from an offset, and those before it. */
interface Unpacked {
  readonly at: number;
  readonly node: JsonNode;
  readonly next: Unpacked | null;
}

/** The nodes of one packed array or object. */
class PackedNodes {
  readonly text: string;
  readonly figures: ReturnType<typeof containerAt>;
  private decoded: readonly Item[] | null = null;
  /**
   * Each array and object in the text is unpacked once. A path can lead to one in millions of ways,
   * and its matches pay only for their references.
   */
  private unpacked: Unpacked | null = null;
  /** Changed copies inherit the count, so that a command with many changes decodes too. */
  private uses: number;
  /** The last node that was found, and its offset. */
  private position = 0;
  private offset: number;

  constructor(text: string, uses: number) {
    this.text = text;
    this.figures = containerAt(text, 0);
    this.uses = uses;
    this.offset = this.figures.first;
  }

  get items(): readonly Item[] {
    if (this.decoded !== null) return this.decoded;
    const { text } = this;
    const nodes: JsonNode[] = [];
    for (let at = this.figures.first; at < text.length; at = nodeEnd(text, at)) {
      nodes.push(this.knownAt(at) ?? unpackNode(text, at));
    }
    this.unpacked = null;
    return (this.decoded = itemsOf(nodes));
  }

  /** Whether the next access should go to the text instead of the items. Counts that access. */
  usesText(): boolean {
    return this.decoded === null && this.uses++ < textUsesMax;
  }

  nodeAt(position: number): JsonNode {
    const at = this.offsetOf(position);
    const known = this.knownAt(at);
    if (known !== undefined) return known;
    const node = unpackNode(this.text, at);
    if (isJsonContainer(node)) this.unpacked = { at, node, next: this.unpacked };
    return node;
  }

  /** The number of the object's member with this name; -1 if there is none. */
  memberNamed(name: string): number {
    const { text } = this;
    const nameBytes = packedLength(name);
    for (let at = this.figures.first, member = 0; at < text.length; member++) {
      const valueAt = endAt(text, at);
      if (valueAt - at === nameBytes && endsWith(text, valueAt, name)) {
        this.position = 2 * member + 1;
        this.offset = valueAt;
        return member;
      }
      at = nodeEnd(text, valueAt);
    }
    return -1;
  }

  /** A copy with another node at a position; null if the items must be used for that. */
  with(position: number, node: JsonNode): PackedNodes | null {
    if (!this.usesText()) return null;
    const former = this.nodeAt(position);
    if (depthOf(node) < depthOf(former)) return null;
    const { offset } = this;
    return this.spliced(offset, nodeEnd(this.text, offset), [node], 1, bytesOf(former));
  }

  /** A copy with further nodes at the end; null if the items must be used for that. */
  withAppended(nodes: readonly JsonNode[]): PackedNodes | null {
    const end = this.text.length;
    return this.usesText() ? this.spliced(end, end, nodes, 0, 0) : null;
  }

  private spliced(
    from: number,
    to: number,
    added: readonly JsonNode[],
    removed: number,
    removedBytes: number,
  ): PackedNodes | null {
    const { text, figures } = this;
    let itemBytes = figures.itemBytes - removedBytes;
    let { itemDepth } = figures;
    let nodes = text.slice(figures.first, from);
    for (const node of added) {
      itemBytes += bytesOf(node);
      if (itemBytes > packedNodeBytesMax) return null;
      itemDepth = Math.max(itemDepth, depthOf(node));
      nodes += packNode(node);
    }
    const changed: Figures = {
      length: figures.length - removed + added.length,
      itemBytes,
      itemDepth,
    };
    const copy = packContainer(text.charCodeAt(0), changed, nodes + text.slice(to));
    return new PackedNodes(copy, this.uses);
  }

  private knownAt(at: number): JsonNode | undefined {
    let one = this.unpacked;
    while (one !== null && one.at !== at) one = one.next;
    return one?.node;
  }

  private offsetOf(position: number): number {
    if (position < this.position) {
      this.position = 0;
      this.offset = this.figures.first;
    }
    for (; this.position < position; this.position++) this.offset = nodeEnd(this.text, this.offset);
    return this.offset;
  }
}

class PackedArray extends JsonArray {
  readonly packed: PackedNodes;

  constructor(packed: PackedNodes) {
    super(noItems, packed.figures);
    this.packed = packed;
  }

  override get items(): readonly Item[] {
    return this.packed.items;
  }

  override nodeAt(position: number): JsonNode {
    return this.packed.usesText() ? this.packed.nodeAt(position) : super.nodeAt(position);
  }

  override withValueAt(position: number, value: JsonNode): JsonArray {
    const packed = this.packed.with(position, value);
    return packed === null ? super.withValueAt(position, value) : new PackedArray(packed);
  }

  override withRange(start: number, end: number, elements: readonly JsonNode[]): JsonArray {
    const packed = start === this.length ? this.packed.withAppended(elements) : null;
    return packed === null ? super.withRange(start, end, elements) : new PackedArray(packed);
  }
}

class PackedObject extends JsonObject {
  readonly packed: PackedNodes;

  constructor(packed: PackedNodes) {
    super(noItems, packed.figures);
    this.packed = packed;
  }

  override get items(): readonly Item[] {
    return this.packed.items;
  }

  override nodeAt(position: number): JsonNode {
    return this.packed.usesText() ? this.packed.nodeAt(position) : super.nodeAt(position);
  }

  override positionOf(name: string): number {
    return this.packed.usesText() ? this.packed.memberNamed(name) : super.positionOf(name);
  }

  override withValueAt(position: number, value: JsonNode): JsonObject {
    const packed = this.packed.with(2 * position + 1, value);
    return packed === null ? super.withValueAt(position, value) : new PackedObject(packed);
  }

  override withMember(name: string, value: JsonNode): JsonObject {
    const packed = this.packed.withAppended([name, value]);
    return packed === null ? super.withMember(name, value) : new PackedObject(packed);
  }
}
