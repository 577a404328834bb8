import type { IsBefore } from '../sorted-set/score-order.ts';
import type { Piece, RecordBytes } from './element-store.ts';
import { numberBytesMax, RecordReader, RecordWriter } from './record-bytes.ts';

/** A node splits beyond this size, so that its record fits into one block of a disk. */
const recordBytesMax = 4000;
/** About what an entry takes in a record beyond its text. */
const leafEntryBytes = 10;
const branchEntryBytes = 16;
/** The memory of an empty node, and of an entry beyond its text. */
const nodeBytes = 300;
const entryBytes = 48;

/** The tree that a node belongs to. */
export interface NodeOwner {
  writeNode(node: TreeNode): void;
  nodeUnloaded(node: TreeNode): void;
}

/**
 * A node of an `ElementTree`. Each entry of a leaf is an element. Each entry of a branch is a child
 * with the number of its elements, and with a separator: a score and a text that come after all
 * elements of the children before, and not after its own. The first separator has no meaning.
 *
 * Its record has 1 for a branch or 0, and then for each entry the score, the length of the text and
 * the text, and in a branch the number of the child and its count.
 */
export class TreeNode implements Piece {
  readonly number: number;
  readonly isBranch: boolean;
  readonly scores: number[] = [];
  readonly texts: string[] = [];
  readonly children: number[] = [];
  readonly counts: number[] = [];
  private readonly owner: NodeOwner;
  private textBytes = 0;

  constructor(owner: NodeOwner, number: number, isBranch: boolean) {
    this.owner = owner;
    this.number = number;
    this.isBranch = isBranch;
  }

  static decoded(owner: NodeOwner, number: number, record: RecordBytes): TreeNode {
    const reader = new RecordReader(record);
    const node = new TreeNode(owner, number, reader.number() === 1);
    while (!reader.isAtEnd) {
      node.insert(node.length, reader.number(), reader.text(reader.number()));
      if (!node.isBranch) continue;
      node.children.push(reader.number());
      node.counts.push(reader.number());
    }
    return node;
  }

  /** The number of entries. */
  get length(): number {
    return this.texts.length;
  }

  /** The number of elements in it or below it. */
  get size(): number {
    return this.isBranch ? this.countBefore(this.length) : this.length;
  }

  get contentBytes(): number {
    return nodeBytes + this.length * entryBytes + this.textBytes;
  }

  /** Its size as a share of the size at which it splits. */
  get fill(): number {
    const perEntry = this.isBranch ? branchEntryBytes : leafEntryBytes;
    return (this.textBytes + this.length * perEntry) / recordBytesMax;
  }

  /** A branch keeps several children however long their separators are, so the tree stays low. */
  get isFull(): boolean {
    return this.fill > 1 && this.length >= (this.isBranch ? 4 : 2);
  }

  /** The number of elements below the children before this one. */
  countBefore(slot: number): number {
    let count = 0;
    for (let i = 0; i < slot; i++) count += this.counts[i] as number;
    return count;
  }

  /** The first entry from `low` on that is not before a boundary. */
  search(low: number, isBefore: IsBefore): number {
    const { scores, texts } = this;
    for (let high = texts.length; low < high;) {
      const middle = (low + high) >> 1;
      if (isBefore(scores[middle] as number, texts[middle] as string)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  insert(slot: number, score: number, text: string): void {
    this.textBytes += text.length;
    if (slot === this.length) {
      this.scores.push(score);
      this.texts.push(text);
    } else {
      this.scores.splice(slot, 0, score);
      this.texts.splice(slot, 0, text);
    }
  }

  insertChild(slot: number, score: number, text: string, child: TreeNode): void {
    this.insert(slot, score, text);
    this.children.splice(slot, 0, child.number);
    this.counts.splice(slot, 0, child.size);
  }

  replace(slot: number, score: number, text: string): void {
    this.textBytes += text.length - (this.texts[slot] as string).length;
    this.scores[slot] = score;
    this.texts[slot] = text;
  }

  remove(slot: number, count: number): void {
    for (const { length } of this.texts.splice(slot, count)) this.textBytes -= length;
    this.scores.splice(slot, count);
    if (!this.isBranch) return;
    this.children.splice(slot, count);
    this.counts.splice(slot, count);
  }

  /** Moves the entries from a slot on to the end of another node. */
  moveTo(target: TreeNode, slot: number): void {
    for (let i = slot; i < this.length; i++) {
      target.insert(target.length, this.scores[i] as number, this.texts[i] as string);
    }
    target.children.push(...this.children.slice(slot));
    target.counts.push(...this.counts.slice(slot));
    this.remove(slot, this.length - slot);
  }

  encode(): RecordBytes {
    const { scores, texts, children, counts, isBranch } = this;
    const writer = new RecordWriter(1 + this.textBytes + texts.length * 4 * numberBytesMax);
    writer.number(isBranch ? 1 : 0);
    for (let i = 0; i < texts.length; i++) {
      const text = texts[i] as string;
      writer.number(scores[i] as number);
      writer.number(text.length).text(text);
      if (isBranch) writer.number(children[i] as number).number(counts[i] as number);
    }
    return writer;
  }

  write(): void {
    this.owner.writeNode(this);
  }

  unload(): void {
    this.owner.nodeUnloaded(this);
  }
}
