// Polygons whose edges follow the lines and diagonals of a small grid. Two of them can meet only at
// multiples of a half, so a finer grid of samples decides each relation.
import type { Relation } from '../shapes/relations.ts';
import type { Dice } from './dice.ts';

type Pair = readonly [x: number, y: number];

const gridSize = 8;
const samplesPerUnit = 4;

/** In a square of 6, with convex, straight and reflex corners, and with holes that touch. */
const patterns = [
  'POINT(2 3)',
  'POINT(0 0)',
  'POLYGON((0 0,6 0,6 6,0 6,0 0))',
  'POLYGON((2 2,2 3,3 3,3 2,2 2))',
  'POLYGON((2 2,4 2,4 4,2 4,2 2))',
  'POLYGON((2 2,3 2,4 2,3 3,2 2))',
  'POLYGON((0 0,6 0,0 6,0 0))',
  'POLYGON((3 1,5 3,3 5,1 3,3 1))',
  'POLYGON((0 0,6 0,6 6,4 6,4 2,2 2,2 6,0 6,0 0))',
  'POLYGON((0 0,6 0,6 6,3 3,0 6,0 0))',
  'POLYGON((0 0,6 0,6 6,0 6,0 0),(1 1,1 5,5 5,5 1,1 1))',
  'POLYGON((0 0,6 0,6 6,0 6,0 0),(2 2,3 2,3 3,2 3,2 2))',
  'POLYGON((0 0,6 0,6 6,0 6,0 0),(3 0,4 1,2 1,3 0),(4 1,5 2,3 2,4 1))',
  'POLYGON((1 1,5 1,5 5,1 5,1 1),(2 2,4 2,4 4,2 4,2 2))',
];

/** Replaces each point of a shape whose coordinates are whole numbers. */
export function movedShape(text: string, move: (x: number, y: number) => Pair): string {
  return text.replace(/(\d+) (\d+)/g, (_, x, y) => move(Number(x), Number(y)).join(' '));
}

export function randomShape(dice: Dice): string {
  const right = dice.below(3);
  const up = dice.below(3);
  const isMirrored = dice.oneIn(2);
  const isTurned = dice.oneIn(2);
  return movedShape(dice.pick(patterns), (x, y) => {
    const height = up + (isMirrored ? 6 - y : y);
    return isTurned ? [height, right + x] : [right + x, height];
  });
}

export const relations = ['WITHIN', 'CONTAINS', 'INTERSECTS', 'DISJOINT'] as const;

/** The relation of two results of `randomShape`. */
export function naivelyRelates(first: string, relation: Relation, second: string): boolean {
  if (relation === 'CONTAINS') return naivelyRelates(second, 'WITHIN', first);
  const a = samplesOf(first);
  const b = samplesOf(second);
  if (relation === 'WITHIN') return (a.all & ~b.all) === 0n && (a.inner & b.inner) !== 0n;
  return ((a.all & b.all) === 0n) === (relation === 'DISJOINT');
}

const sampled = new Map<string, { all: bigint; inner: bigint }>();

/** One bit for each sample. */
function samplesOf(text: string) {
  let samples = sampled.get(text);
  if (samples !== undefined) return samples;
  sampled.set(text, (samples = { all: 0n, inner: 0n }));
  const edges = (text.match(/\d[^)]*/g) ?? []).flatMap((ring) => {
    const points = ring.split(',').map((point) => point.split(' ').map(Number));
    return points.map((point, i) => [...point, ...(points[i + 1] ?? point)] as [...Pair, ...Pair]);
  });
  for (let x = 0, bit = 1n; x <= gridSize; x += 1 / samplesPerUnit) {
    for (let y = 0; y <= gridSize; y += 1 / samplesPerUnit, bit <<= 1n) {
      let isOn = false;
      let isIn = false;
      for (const [ax, ay, bx, by] of edges) {
        isOn ||=
          (ax - x) * (by - y) === (ay - y) * (bx - x) &&
          (ax - x) * (bx - x) + (ay - y) * (by - y) <= 0;
        if (ay > y !== by > y && x < ax + ((y - ay) * (bx - ax)) / (by - ay)) isIn = !isIn;
      }
      if (isOn || isIn) samples.all |= bit;
      if (edges.length === 1 ? isOn : isIn && !isOn) samples.inner |= bit;
    }
  }
  return samples;
}
