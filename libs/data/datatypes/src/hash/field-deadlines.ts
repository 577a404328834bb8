import { hash32 } from '../map/linear-hashing.ts';
import { arrayBytes, heapNumberBytes, objectBytes, stringBytes } from '../memory/heap-bytes.ts';
import type { PartOwner } from '../part/part.ts';
import { upToScore } from '../sorted-set/score-order.ts';
import { ScoreTree } from '../sorted-set/score-tree.ts';
import { addToPart, DueCounts } from './due-counts.ts';

/** The latest deadline of a field (the year 4199). Redis stores it in 46 bits. */
export const fieldDeadlineMax = 2 ** 46 - 1;

/** A longer list is slower than a tree. */
const listedMax = 16;
/** The parts of the hash store the deadlines, so the leaves of the tree are never written. */
const unstored: PartOwner = { contentOf: () => [] };

/**
 * The deadlines of a hash's fields in Unix milliseconds. Many are in the tree of a sorted set, so
 * each change and each count takes O(log n). The next field depends only on the content.
 */
export class FieldDeadlines {
  /** A list has fields and deadlines in turn, in no order and without spare room. */
  private body: (string | number)[] | ScoreTree = [];
  private dueCounts: DueCounts | null = null;

  get size(): number {
    return Array.isArray(this.body) ? this.body.length / 2 : this.body.size;
  }

  /** The memory, with a second copy of each name. */
  get heapBytes(): number {
    const { body } = this;
    if (!Array.isArray(body)) return objectBytes(2) + body.heapBytes;
    let bytes = objectBytes(2) + arrayBytes(body.length);
    for (const item of body) {
      bytes += typeof item === 'string' ? stringBytes(item.length) : heapNumberBytes;
    }
    return bytes;
  }

  /** The deadline of a field; undefined if it has none. */
  get(field: string): number | undefined {
    const { body } = this;
    if (!Array.isArray(body)) return body.scoreOf(field);
    const at = body.indexOf(field);
    return at < 0 ? undefined : (body[at + 1] as number);
  }

  set(field: string, deadlineMs: number): void {
    const { body } = this;
    this.dueCounts?.moved(field, this.get(field), deadlineMs);
    if (!Array.isArray(body)) return void body.set(field, deadlineMs);
    const at = body.indexOf(field);
    if (at >= 0) body[at + 1] = deadlineMs;
    else if (this.size < listedMax) this.body = body.toSpliced(0, 0, field, deadlineMs);
    else {
      const tree = new ScoreTree(unstored);
      this.forUntil(Infinity, (name, timeMs) => tree.set(name, timeMs));
      tree.set(field, deadlineMs);
      this.body = tree;
    }
  }

  /** Returns true if the field had a deadline. */
  delete(field: string): boolean {
    const { body } = this;
    this.dueCounts?.moved(field, this.get(field));
    if (!Array.isArray(body)) return body.delete(field);
    const at = body.indexOf(field);
    if (at >= 0) this.body = body.toSpliced(at, 2);
    return at >= 0;
  }

  /** The earliest deadline; Infinity if there is none. */
  firstDeadline(): number {
    const { body } = this;
    if (!Array.isArray(body)) return body.size === 0 ? Infinity : body.firstScore;
    let firstMs = Infinity;
    for (let at = 1; at < body.length; at += 2) firstMs = Math.min(firstMs, body[at] as number);
    return firstMs;
  }

  /** The field with the earliest deadline; the smallest one among equals. */
  firstField(): string | undefined {
    let first: string | undefined;
    const visit = (field: string) => {
      if (first === undefined || field < first) first = field;
    };
    if (Array.isArray(this.body)) this.forUntil(this.firstDeadline(), visit);
    else this.body.forRange(0, 1, visit);
    return first;
  }

  /** The number of deadlines not after a time. */
  countUntil(timeMs: number): number {
    if (!Array.isArray(this.body)) return this.body.countBefore(upToScore(timeMs));
    let count = 0;
    this.forUntil(timeMs, () => count++);
    return count;
  }

  /** Visits these deadlines in any order. */
  forUntil(timeMs: number, visit: (field: string, deadlineMs: number) => void): void {
    const { body } = this;
    if (!Array.isArray(body)) return body.forRange(0, this.countUntil(timeMs), visit);
    for (let at = 0; at < body.length; at += 2) {
      if ((body[at + 1] as number) <= timeMs) visit(body[at] as string, body[at + 1] as number);
    }
  }

  /** Takes their fields off the sizes of the hash's parts. */
  subtractUntil(timeMs: number, sizes: number[]): void {
    const { body } = this;
    if (Array.isArray(body)) this.forUntil(timeMs, (field) => addToPart(sizes, hash32(field), -1));
    else (this.dueCounts ??= new DueCounts()).subtract(sizes, timeMs, body);
  }

  copy(): FieldDeadlines {
    const copy = new FieldDeadlines();
    this.forUntil(Infinity, (field, deadlineMs) => copy.set(field, deadlineMs));
    return copy;
  }
}
