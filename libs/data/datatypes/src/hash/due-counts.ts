import { hash32, partIndex, powerOfTwoUpTo } from '../map/linear-hashing.ts';
import { upToScore } from '../sorted-set/score-order.ts';
import type { ScoreTree } from '../sorted-set/score-tree.ts';

/** The fields of a hash in the order of their deadlines. */
type Deadlines = Pick<ScoreTree, 'countBefore' | 'forRange'>;

/**
 * Counts the due fields in each part of a hash. It keeps its counts, so a question pays only for
 * the fields that have become due since the last one.
 */
export class DueCounts {
  private timeMs = -Infinity;
  /** The counts by the low bits of a name's hash, so that they outlast splits and merges. */
  private counts: number[] = [];

  /** Must be called for each change of a deadline. Undefined stands for none. */
  moved(field: string, fromMs = Infinity, toMs = Infinity): void {
    const change = Number(toMs <= this.timeMs) - Number(fromMs <= this.timeMs);
    if (change !== 0) addToPart(this.counts, hash32(field), change);
  }

  /** Takes the fields that are due at a time off the sizes of all parts. */
  subtract(sizes: number[], timeMs: number, deadlines: Deadlines): void {
    if (sizes.length > this.counts.length) {
      this.counts = new Array<number>(2 * powerOfTwoUpTo(sizes.length)).fill(0);
      this.timeMs = -Infinity;
    }
    const from = deadlines.countBefore(upToScore(this.timeMs));
    const to = deadlines.countBefore(upToScore(timeMs));
    // A read from the disk may fail halfway.
    const counts = this.counts.slice();
    const count = (field: string) => addToPart(counts, hash32(field), Math.sign(to - from));
    if (from !== to) deadlines.forRange(Math.min(from, to), Math.abs(to - from), count);
    this.counts = counts;
    this.timeMs = timeMs;
    counts.forEach((due, bits) => addToPart(sizes, bits, -due));
  }
}

export function addToPart(sizes: number[], hash: number, change: number): void {
  (sizes[partIndex(hash, sizes.length)] as number) += change;
}
