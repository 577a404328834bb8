import type { Uint64 } from '../number/int64.ts';
import { CountedTree } from '../part/counted-tree.ts';
import type { PartList } from '../part/part-list.ts';
import { EntryCursor, firstFrom } from './entry-cursor.ts';
import { radixTreeNodes } from './radix-tree-size.ts';
import { compareStreamIds, streamIdMax, streamIdMin } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import { StreamNode } from './stream-node.ts';

/** Nodes to restore per step. */
const nodesPerStep = 64;

/** How to trim. */
export interface TrimOptions {
  /** Removes only whole nodes, so more entries may stay than requested. */
  readonly isApproximate: boolean;
  /** Keeps a node if its removal would exceed this number of removed entries; 0 for no limit. */
  readonly limit: number;
  /** Decides about each entry. With it, approximate trimming also removes a part of a node. */
  readonly filter?: TrimFilter | undefined;
}

/** Chooses the entries that trimming removes. */
export interface TrimFilter {
  /** All entries above this id stay. */
  readonly upTo: StreamId;
  /** Trimming asks in the order of the ids, and removes the entry if this returns true. */
  takes(id: StreamId): boolean;
}

/** The entries of a stream ordered by id, in the same nodes as Redis. */
export class EntryLog {
  private readonly parts: PartList;
  private readonly tree: CountedTree<StreamNode>;
  /** The length of the texts of all nodes. */
  textBytes = 0;
  /** The sum of `StreamNode.nameBytes`. It is not valid once a pager has the nodes. */
  nameBytes = 0;
  private total = 0;
  private first: StreamId = streamIdMin;

  constructor(parts: PartList) {
    this.parts = parts;
    this.tree = new CountedTree(parts, new StreamNode());
  }

  /** Number of entries. */
  get length(): number {
    return this.total;
  }

  /** The id of the first entry; 0-0 if there is none. */
  get firstId(): StreamId {
    return this.first;
  }

  /** The id of the last entry; 0-0 if there is none. */
  get lastId(): StreamId {
    const cursor = this.cursor(streamIdMin, streamIdMax, true);
    return cursor.next() ? cursor.id : streamIdMin;
  }

  /** Number of nodes. As in Redis, nodes with only deleted entries count. */
  get nodeCount(): number {
    let count = 0;
    for (const node of this.nodes()) if (node.slots > 0) count++;
    return count;
  }

  /** Number of nodes that Redis's radix tree would have. Takes one step per node of the stream. */
  get radixNodeCount(): number {
    const keys: StreamId[] = [];
    for (const node of this.nodes()) if (node.slots > 0) keys.push(node.masterId);
    return radixTreeNodes(keys);
  }

  /** The nodes in order. */
  nodes(): Iterable<StreamNode> {
    return this.tree.leaves();
  }

  /** Appends a whole node. Throws a RangeError unless it comes after the others. */
  appendNode(node: StreamNode): void {
    const { last } = this.tree;
    if (last.slots > 0 && compareStreamIds(last.masterId, node.masterId) >= 0) {
      throw new RangeError('nodes do not ascend');
    }
    if (this.total === 0) this.first = node.firstLiveId ?? streamIdMin;
    this.total += node.live;
    this.nameBytes += node.nameBytes;
    this.grew(node.textBytes);
    this.tree.extend(node);
  }

  /**
   * Adds an entry with an id above all others. `args` contains alternating fields and values,
   * starting at `from`.
   */
  append(id: StreamId, args: readonly string[], from: number): void {
    const { tree } = this;
    let length = 0;
    for (let i = from; i < args.length; i++) length += (args[i] as string).length;
    // After XSETID the new id may be below old ids of an empty node. The node is then reset.
    if (tree.last.live === 0 && compareStreamIds(id, tree.last.lastId) <= 0) {
      this.removeNode(tree.last);
    }
    const { last } = tree;
    tree.willChange(last);
    if (last.isFullFor(length)) {
      last.complete();
      const node = new StreamNode(last);
      node.append(id, args, from);
      tree.append(node);
      this.nameBytes += node.nameBytes;
      this.grew(node.textBytes);
    } else {
      const before = last.textBytes;
      last.append(id, args, from);
      tree.resized(last, 1);
      if (last.slots === 1) this.nameBytes += last.nameBytes;
      this.grew(last.textBytes - before);
    }
    if (this.total++ === 0) this.first = id;
  }

  has(id: StreamId): boolean {
    return this.cursor(id, id, false).next();
  }

  /** Iterates from `start` to `end`, both included; from `end` to `start` if reversed. */
  cursor(start: StreamId, end: StreamId, isReverse: boolean): EntryCursor {
    return new EntryCursor(this.tree, start, end, isReverse);
  }

  /** Returns true if the entry existed. */
  delete(id: StreamId): boolean {
    const { tree } = this;
    const node = tree.lastWhere(({ masterId }) => compareStreamIds(masterId, id) <= 0);
    if (compareStreamIds(node.lastId, id) < 0) return false;
    const index = node.entryIndex();
    const position = firstFrom(index, id, false);
    if (position === firstFrom(index, id, true)) return false;
    this.total--;
    if (node.live === 1) this.removeNode(node);
    else {
      tree.willChange(node);
      const before = node.textBytes;
      node.remove(index, position);
      this.grew(node.textBytes - before);
    }
    if (compareStreamIds(id, this.first) === 0) this.findFirst();
    return true;
  }

  /**
   * Removes the first entries until at most `length` are left. Returns the number of removed
   * entries.
   */
  trimToLength(length: number, options: TrimOptions): number {
    // The common case: XADD asks every time, and there is nothing to do.
    const keepsNodesWhole = options.isApproximate && options.filter === undefined;
    if (keepsNodesWhole && this.total - this.tree.first.live < length) return 0;
    return this.trim(options, {
      isDone: () => this.total <= length,
      isWhole: (node) => this.total - node.live >= length,
      countIn: () => this.total - length,
      keeps: () => this.total <= length,
    });
  }

  /** Removes the entries below an id. Returns their number. */
  trimBefore(id: StreamId, options: TrimOptions): number {
    return this.trim(options, {
      isDone: () => false,
      isWhole: (node) => compareStreamIds(node.lastId, id) < 0,
      countIn: (node) => firstFrom(node.entryIndex(), id, false),
      keeps: (entry) => compareStreamIds(entry, id) >= 0,
    });
  }

  /** Restores stored nodes in order. Throws a RangeError unless they are valid. */
  *restore(nodes: readonly StreamNode[]): Generator<undefined, void, undefined> {
    let former = streamIdMin;
    for (const [i, node] of nodes.entries()) {
      if (i % nodesPerStep === nodesPerStep - 1) yield;
      if (node.slots === 0 && nodes.length > 1) throw new RangeError('a node is empty');
      if (i > 0 && compareStreamIds(former, node.masterId) >= 0) {
        throw new RangeError('nodes do not ascend');
      }
      former = node.lastKnownId ?? node.masterId;
      this.total += node.live;
      this.nameBytes += node.nameBytes;
      this.grew(node.textBytes);
    }
    yield* this.tree.restore(nodes);
    this.findFirst();
  }

  /**
   * Trims like Redis's `streamTrim`: whole nodes first, then part of the next one if the result
   * must be exact.
   */
  private trim({ isApproximate, limit, filter }: TrimOptions, rule: TrimRule): number {
    if (filter !== undefined) return this.trimEach(limit, rule, filter);
    const { tree } = this;
    let removed = 0;
    while (!rule.isDone()) {
      const node = tree.first;
      if (node.slots === 0 || (limit > 0 && removed + node.live > limit)) break;
      if (rule.isWhole(node)) {
        removed += node.live;
        this.total -= node.live;
        this.removeNode(node);
        continue;
      }
      if (isApproximate) break;
      const count = rule.countIn(node);
      if (count > 0) {
        tree.willChange(node);
        const before = node.textBytes;
        node.removeFirst(node.entryIndex(), count);
        this.grew(node.textBytes - before);
        this.total -= count;
        removed += count;
      }
      break;
    }
    if (removed > 0) this.findFirst();
    return removed;
  }

  /** Trims entry by entry. As in Redis, it ends with the first node that may not go whole. */
  private trimEach(limit: number, rule: TrimRule, filter: TrimFilter): number {
    const before = this.total;
    let node: StreamNode | null = this.tree.first;
    while (node !== null && node.slots > 0 && !rule.isDone()) {
      if (limit > 0 && before - this.total + node.live > limit) break;
      if (node.live > 0 && compareStreamIds(node.masterId, filter.upTo) > 0) break;
      const isWhole = rule.isWhole(node);
      const next: StreamNode | null = isWhole ? this.tree.next(node) : null;
      this.trimNode(node, rule, filter);
      if (isWhole && node.live === 0) this.removeNode(node);
      node = next;
    }
    if (this.total < before) this.findFirst();
    return before - this.total;
  }

  private trimNode(node: StreamNode, rule: TrimRule, filter: TrimFilter): void {
    const index = node.entryIndex();
    const positions: number[] = [];
    for (let i = 0; i < node.live; i++) {
      const id = { ms: index.ms[i] as Uint64, seq: index.seq[i] as Uint64 };
      if (rule.keeps(id) || compareStreamIds(id, filter.upTo) > 0) break;
      if (!filter.takes(id)) continue;
      positions.push(i);
      this.total--;
    }
    if (positions.length === 0) return;
    this.tree.willChange(node);
    const before = node.textBytes;
    node.removeEach(index, positions);
    this.grew(node.textBytes - before);
  }

  private removeNode(node: StreamNode): void {
    const { tree } = this;
    this.grew(-node.textBytes);
    this.nameBytes -= node.nameBytes;
    if (node.parent !== null) {
      tree.removeLeaf(node);
      return;
    }
    tree.willChange(node);
    const { slots } = node;
    node.clear();
    tree.resized(node, -slots);
  }

  private grew(bytes: number): void {
    this.textBytes += bytes;
    this.parts.contentBytes += bytes;
  }

  private findFirst(): void {
    this.first = streamIdMin;
    for (const { firstLiveId } of this.nodes()) {
      if (firstLiveId === null) continue;
      this.first = firstLiveId;
      return;
    }
  }
}

/** What to trim. */
interface TrimRule {
  isDone(): boolean;
  /** Whether the whole first node is removed. */
  isWhole(node: StreamNode): boolean;
  /** The number of entries to remove from it otherwise. */
  countIn(node: StreamNode): number;
  /** Whether this entry and all later ones stay. */
  keeps(id: StreamId): boolean;
}
