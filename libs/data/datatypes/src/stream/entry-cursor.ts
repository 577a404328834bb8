import type { ReplySink } from '@kiwi/resp-protocol';
import type { Uint64 } from '../number/int64.ts';
import type { CountedTree } from '../part/counted-tree.ts';
import { writeEntryId } from './entry-reply.ts';
import { TextReader } from './entry-text.ts';
import { compareStreamIds } from './stream-id.ts';
import type { StreamId } from './stream-id.ts';
import type { NodeIndex, StreamNode } from './stream-node.ts';

const nothing: NodeIndex = { ms: [], seq: [], starts: [0], bodies: [] };

/**
 * Iterates over a stream's entries in a range of ids, in either direction. Valid until the entries
 * change.
 */
export class EntryCursor {
  private readonly tree: CountedTree<StreamNode>;
  private readonly start: StreamId;
  private readonly end: StreamId;
  private readonly isReverse: boolean;
  private node: StreamNode | null;
  private index: NodeIndex = nothing;
  /** The next entry, and the number of entries left in the node. */
  private position = 0;
  private left = 0;
  private readonly reader = new TextReader('');
  /** The current entry, as a position in the index of its node. */
  private current = 0;
  private currentIndex = nothing;
  private currentNode: StreamNode | null = null;

  /** Goes from `start` to `end`, both included; from `end` to `start` if reversed. */
  constructor(tree: CountedTree<StreamNode>, start: StreamId, end: StreamId, isReverse: boolean) {
    this.tree = tree;
    this.start = start;
    this.end = end;
    this.isReverse = isReverse;
    const from = isReverse ? end : start;
    this.node = tree.lastWhere(({ masterId }) => compareStreamIds(masterId, from) <= 0);
    this.enter();
  }

  /** Moves to the next entry, first to the first one. Returns false at the end. */
  next(): boolean {
    while (this.left === 0) {
      if (this.node === null) return false;
      this.node = this.nodeBehind(this.node);
      this.enter();
    }
    this.current = this.position;
    this.currentIndex = this.index;
    this.currentNode = this.node;
    this.position += this.isReverse ? -1 : 1;
    this.left--;
    return true;
  }

  /** The id of the current entry. */
  get id(): StreamId {
    const { ms, seq } = this.currentIndex;
    return { ms: ms[this.current] ?? 0, seq: seq[this.current] ?? 0 };
  }

  /** The current entry's fields and values, alternating. */
  fields(): readonly string[] {
    return this.currentNode === null ? [] : this.currentNode.fieldsAt(this.currentBody);
  }

  /** Writes the id of the current entry, and returns its length. */
  writeId(reply: ReplySink): number {
    const { ms, seq } = this.currentIndex;
    return writeEntryId(reply, ms[this.current] ?? 0, seq[this.current] ?? 0);
  }

  /** Writes {@link fields} as an array. Returns their bytes, with this overhead for each string. */
  writeFields(reply: ReplySink, overheadBytes = 0): number {
    const node = this.currentNode as StreamNode;
    return node.writeFieldsAt(this.currentBody, this.reader, reply, overheadBytes);
  }

  /** The number of entries left, at most `max`. Takes one step per node. */
  countUpTo(max: number): number {
    let count = this.left;
    let node = this.node === null ? null : this.nodeBehind(this.node);
    while (node !== null && count < max) {
      count += this.isWithin(node) ? node.live : this.rangeIn(node, node.entryIndex()).count;
      node = this.nodeBehind(node);
    }
    return Math.min(count, max);
  }

  private get currentBody(): number {
    return this.currentIndex.bodies[this.current] as number;
  }

  private enter(): void {
    this.left = 0;
    if (this.node === null) return;
    this.index = this.node.entryIndex();
    const { first, count } = this.rangeIn(this.node, this.index);
    this.position = this.isReverse ? first + count - 1 : first;
    this.left = count;
  }

  /** The next node; null if it has no entries in the range. */
  private nodeBehind(node: StreamNode): StreamNode | null {
    const { tree, start, end, isReverse } = this;
    const next = isReverse ? tree.previous(node) : tree.next(node);
    if (next === null) return null;
    const isBeyond = isReverse
      ? compareStreamIds(next.lastId, start) < 0
      : compareStreamIds(next.masterId, end) > 0;
    return isBeyond ? null : next;
  }

  private isWithin({ masterId, lastId }: StreamNode): boolean {
    return compareStreamIds(masterId, this.start) >= 0 && compareStreamIds(lastId, this.end) <= 0;
  }

  private rangeIn(node: StreamNode, index: NodeIndex): { first: number; count: number } {
    if (this.isWithin(node)) return { first: 0, count: node.live };
    const first = firstFrom(index, this.start, false);
    return { first, count: Math.max(0, firstFrom(index, this.end, true) - first) };
  }
}

/** The position of the first id not below `id`, or above it if `isAbove`. */
export function firstFrom({ ms, seq }: NodeIndex, id: StreamId, isAbove: boolean): number {
  let low = 0;
  let high = ms.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    const order = compareStreamIds({ ms: ms[middle] as Uint64, seq: seq[middle] as Uint64 }, id);
    if (isAbove ? order <= 0 : order < 0) low = middle + 1;
    else high = middle;
  }
  return low;
}
