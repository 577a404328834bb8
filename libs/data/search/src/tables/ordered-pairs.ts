import { bufferBytes } from '@kiwi/datatypes';
import type { Steps } from '@kiwi/keyspace';
import type { Bitset } from './bitset.ts';
import type { Pace } from './pace.ts';

const leafLength = 256;
const leafBytes = 80 + bufferBytes(8 * leafLength) + bufferBytes(4 * leafLength);

interface Leaf {
  readonly values: Float64Array;
  readonly ids: Int32Array;
  size: number;
}

/** The pairs of a leaf from `from` up to but not including `to`. Valid until the next change. */
interface Run {
  readonly values: Float64Array;
  readonly ids: Int32Array;
  readonly from: number;
  readonly to: number;
}

/** A set of pairs of a value and a number, sorted by value and then by number, in short leaves. */
export class OrderedPairs {
  /** None is empty. */
  private readonly leaves: Leaf[] = [];
  /** For each leaf, a value and a number that none of its pairs is before, in one flat list. */
  private readonly bounds: number[] = [];

  get bytes(): number {
    return 100 + leafBytes * this.leaves.length;
  }

  add(value: number, id: number): void {
    const { leaves } = this;
    if (leaves.length === 0) this.insert(0, newLeaf(), -Infinity, 0);
    const number = this.leafOf(value, id);
    let leaf = leaves[number] as Leaf;
    let at = placeOf(leaf, value, id);
    if (at < leaf.size && leaf.values[at] === value && leaf.ids[at] === id) return;
    if (leaf.size === leafLength) {
      // Values that only rise, such as times, leave full leaves behind.
      const kept = at === leafLength && number === leaves.length - 1 ? at : leafLength / 2;
      const upper = newLeaf();
      moveTail(leaf, kept, upper);
      if (upper.size === 0) this.insert(number + 1, upper, value, id);
      else this.insert(number + 1, upper, upper.values[0] as number, upper.ids[0] as number);
      if (at > kept || upper.size === 0) {
        leaf = upper;
        at = at - kept;
      }
    }
    leaf.values.copyWithin(at + 1, at, leaf.size);
    leaf.ids.copyWithin(at + 1, at, leaf.size);
    leaf.values[at] = value;
    leaf.ids[at] = id;
    leaf.size++;
  }

  /** The pair must exist. No sweep may be under way. */
  remove(value: number, id: number): void {
    const number = this.leafOf(value, id);
    const leaf = this.leaves[number] as Leaf;
    const at = placeOf(leaf, value, id);
    leaf.values.copyWithin(at, at + 1, leaf.size);
    leaf.ids.copyWithin(at, at + 1, leaf.size);
    leaf.size--;
    this.dissolve(number);
  }

  /** Removes all pairs of these numbers. A split in between only lets it see a leaf twice. */
  *sweep(dead: Bitset, pace: Pace): Steps {
    for (let number = 0; number < this.leaves.length;) {
      sweepLeaf(this.leaves[number] as Leaf, dead);
      if (!this.dissolve(number)) number++;
      if (pace.isDue(6 * leafLength)) yield;
    }
  }

  /** About how many values lie in a range. */
  estimate(min: number, max: number): number {
    if (this.leaves.length === 0 || min > max) return 0;
    const first = this.leafOf(min, 0);
    const last = this.leafOf(max, Infinity);
    const from = placeOf(this.leaves[first] as Leaf, min, 0);
    const to = placeOf(this.leaves[last] as Leaf, max, Infinity);
    if (first === last) return to - from;
    return (this.leaves[first] as Leaf).size - from + (last - first - 1) * 0.75 * leafLength + to;
  }

  /** The pairs from `min` to `max`. Each pair that stays comes once, whatever else changes. */
  *runs(min: number, max: number): Generator<Run, void, undefined> {
    for (let value = min, id = 0; this.leaves.length > 0;) {
      const number = this.leafOf(value, id);
      let leaf = this.leaves[number];
      let from = placeOf(leaf as Leaf, value, id);
      if (from === leaf?.size) {
        leaf = this.leaves[number + 1];
        from = 0;
      }
      if (leaf === undefined) return;
      const { values, ids, size } = leaf;
      const to = placeOf(leaf, max, Infinity);
      if (to <= from) return;
      value = values[to - 1] as number;
      id = (ids[to - 1] as number) + 1;
      yield { values, ids, from, to };
      if (to < size) return;
    }
  }

  /** The last leaf whose bound is not after a pair, or else the first. */
  private leafOf(value: number, id: number): number {
    let low = 0;
    for (let high = this.leaves.length - 1; low < high;) {
      const middle = (low + high + 1) >>> 1;
      const bound = this.bounds[2 * middle] as number;
      if (bound < value || (bound === value && (this.bounds[2 * middle + 1] as number) <= id))
        low = middle;
      else high = middle - 1;
    }
    return low;
  }

  private insert(number: number, leaf: Leaf, value: number, id: number): void {
    this.leaves.splice(number, 0, leaf);
    this.bounds.splice(2 * number, 0, value, id);
  }

  /** Removes a leaf that is empty, or whose pairs fit well into the one before. */
  private dissolve(number: number): boolean {
    const leaf = this.leaves[number] as Leaf;
    if (leaf.size > 0) {
      const before = number > 0 ? this.leaves[number - 1] : undefined;
      if (before === undefined || before.size + leaf.size > 0.75 * leafLength) return false;
      moveTail(leaf, 0, before);
    }
    this.leaves.splice(number, 1);
    this.bounds.splice(2 * number, 2);
    return true;
  }
}

function newLeaf(): Leaf {
  return { values: new Float64Array(leafLength), ids: new Int32Array(leafLength), size: 0 };
}

/** The index of the first pair that is not before this one. */
function placeOf({ values, ids, size }: Leaf, value: number, id: number): number {
  let low = 0;
  for (let high = size; low < high;) {
    const middle = (low + high) >>> 1;
    const found = values[middle] as number;
    if (found < value || (found === value && (ids[middle] as number) < id)) low = middle + 1;
    else high = middle;
  }
  return low;
}

function moveTail(source: Leaf, from: number, target: Leaf): void {
  target.values.set(source.values.subarray(from, source.size), target.size);
  target.ids.set(source.ids.subarray(from, source.size), target.size);
  target.size += source.size - from;
  source.size = from;
}

function sweepLeaf(leaf: Leaf, dead: Bitset): void {
  const { values, ids, size } = leaf;
  let kept = 0;
  for (let i = 0; i < size; i++) {
    if (dead.has(ids[i] as number)) continue;
    values[kept] = values[i] as number;
    ids[kept++] = ids[i] as number;
  }
  leaf.size = kept;
}
