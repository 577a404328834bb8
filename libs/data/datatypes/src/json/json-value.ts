import { objectBytes } from '../memory/heap-bytes.ts';
import { untracked } from '../part/part.ts';
import type { Part, PartedValue, PartTracker } from '../part/part.ts';
import { formatJson } from './format-json.ts';
import { bytesOf, depthOf, itemOf, nodeOf } from './item-tree.ts';
import type { Item } from './item-tree.ts';
import { jsonBytesMax, jsonDepthMax, JsonError, jsonTooLarge } from './json-limits.ts';
import type { JsonNode } from './json-node.ts';
import { jsonPartKinds, JsonParts, restoreItems } from './json-parts.ts';
import type { JsonPartContent, RestoredPart } from './json-parts.ts';
import { packedNodeBytesMax } from './packed/packed-json.ts';
import { packNode, unpackNode } from './packed/packed-nodes.ts';
import { parseJson } from './parse-json.ts';

/** A document with up to this much memory is a single part. */
const singlePartBytesMax = 16 * 1024;
const documentBytes = objectBytes(7);

/** The methods of {@link JsonValue} that do not change it. */
export type ReadonlyJsonValue = Omit<JsonValue, 'setRoot' | 'trackBy' | 'countedBytes'>;

/**
 * A JSON document. Its nodes are immutable, and a change replaces the root by one that shares most
 * of them. The document is its own part 0. A large one has further parts; see `JsonParts`.
 */
export class JsonValue implements PartedValue, Part {
  countedBytes = 0;
  index = 0;
  epoch = 0;
  captured: readonly unknown[] | null = null;
  private tracker: PartTracker = untracked;
  private item: Item = null;
  private large: JsonParts | null = null;
  /** The result of `packedText`, until the next change. */
  private packed: string | null = null;

  /** @param root must have passed {@link checkJsonLimits} or come from `parseJson` */
  constructor(root: JsonNode) {
    this.setRoot(root);
  }

  /** Reads JSON from UTF-8 bytes. Throws a `JsonError`. */
  static parse(text: string): JsonValue {
    return new JsonValue(parseJson(text));
  }

  /** A document from its {@link packedText}. */
  static unpacked(text: string): JsonValue {
    return new JsonValue(unpackNode(text));
  }

  /** Uses up stored parts to build their document. Throws a RangeError unless they fit together. */
  static *restore(
    contents: readonly JsonPartContent[],
  ): Generator<undefined, JsonValue, undefined> {
    const [first, ...others] = contents;
    if (first?.[0] !== jsonPartKinds.root) throw new RangeError('a JSON value has no root');
    const parts = others.map((content): RestoredPart => ({ content, item: null, references: 0 }));
    const [root] = yield* restoreItems(first, new Map(parts.map((it) => [it.content[1], it])));
    if (root === undefined || first[2] !== 0) throw new RangeError('a JSON value has no root');
    const document = new JsonValue(null);
    document.item = root;
    if (bytesOf(root) > singlePartBytesMax) document.large = new JsonParts(document, untracked);
    if ((document.large === null) !== (parts.length === 0)) {
      throw new RangeError('a JSON value has the wrong number of parts');
    }
    for (const { content, item, references } of parts) {
      if (item === null) throw new RangeError('nothing refers to a part of a JSON value');
      document.large?.add(content[1], item, references);
    }
    return document;
  }

  /** The name that Redis gives this type. */
  get type() {
    return 'ReJSON-RL' as const;
  }

  get root(): JsonNode {
    return nodeOf(this.item);
  }

  /** Estimated memory in bytes. It follows from the content alone. */
  get memoryBytes(): number {
    return documentBytes + bytesOf(this.item);
  }

  /** The memory on this node. */
  get heapBytes(): number {
    return this.memoryBytes + (this.large?.heapBytes ?? 0);
  }

  /** Takes time in proportion to what the new root does not share with the old one. */
  setRoot(root: JsonNode): void {
    if (this.epoch !== this.tracker.epoch) this.tracker.touch(this, this);
    const { item: former, large } = this;
    const item = itemOf(root);
    const isLarge = bytesOf(item) > singlePartBytesMax;
    if (isLarge) (this.large ??= new JsonParts(this, this.tracker)).retain(item);
    large?.release(former);
    if (!isLarge) this.large = null;
    this.item = item;
    this.packed = null;
  }

  /** The length of {@link packedText}; -1 for a large document. It follows from the content. */
  packedTextBytes(): number {
    return bytesOf(this.item) > packedNodeBytesMax ? -1 : this.packedText().length;
  }

  /** The nodes as one string. Requires that {@link packedTextBytes} is not -1. */
  packedText(): string {
    return (this.packed ??= packNode(this.root));
  }

  /** The compact JSON as UTF-8 bytes. */
  toString(): string {
    return formatJson(this.root);
  }

  clone(): JsonValue {
    return new JsonValue(this.root);
  }

  get partCount(): number {
    return this.large?.list.count ?? 1;
  }

  get isTracked(): boolean {
    return this.tracker !== untracked;
  }

  trackBy(tracker: PartTracker): void {
    this.tracker = tracker;
    this.large?.list.trackBy(tracker);
  }

  parts(): readonly Part[] {
    return this.large?.list.all() ?? [this];
  }

  partAt(index: number): Part | undefined {
    return index === 0 ? this : this.large?.list.at(index);
  }

  contentOf(part: Part): JsonPartContent {
    if (this.large === null) return [jsonPartKinds.root, 0, 0, this.toString()];
    if (part !== this) return this.large.contentOf(part);
    return [jsonPartKinds.root, 0, 0, this.large.stored(this.item)];
  }
}

/** Throws a `JsonError` unless a document may have this root. */
export function checkJsonLimits(root: JsonNode): void {
  if (depthOf(root) > jsonDepthMax) throw new JsonError('ERR recursion limit exceeded');
  if (bytesOf(root) > jsonBytesMax) throw jsonTooLarge();
}
