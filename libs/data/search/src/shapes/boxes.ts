// Boxes only spare exact tests, so they may be too large but never too small.
import { dot, plus, unit } from './points.ts';
import type { Point } from './points.ts';

/** The lowest and the highest corner, around a part of the plane or of the unit sphere. */
export type Box = readonly [...Point, ...Point];

/** It is far more than the rounding errors of unit vectors. */
const slack = 1e-13;

export function boxOf(points: readonly Point[], isSpherical: boolean): Box {
  const box: [...Box] = [Infinity, Infinity, Infinity, -Infinity, -Infinity, -Infinity];
  for (const given of points) {
    const point = isSpherical ? unit(given) : given;
    for (let axis = 0; axis < 3; axis++) {
      box[axis] = Math.min(box[axis] as number, point[axis] as number);
      box[axis + 3] = Math.max(box[axis + 3] as number, point[axis] as number);
    }
  }
  if (!isSpherical) return box;
  // Between points within a radius r, the sphere bulges by at most r squared.
  const diagonal = plus([box[3], box[4], box[5]], [box[0], box[1], box[2]], -1);
  const bulge = dot(diagonal, diagonal) / 4 + slack;
  for (let at = 0; at < 6; at++) (box[at] as number) += at < 3 ? -bulge : bulge;
  return box;
}

export function unionOf(a: Box, b: Box): Box {
  const { min, max } = Math;
  return [
    min(a[0], b[0]),
    min(a[1], b[1]),
    min(a[2], b[2]),
    max(a[3], b[3]),
    max(a[4], b[4]),
    max(a[5], b[5]),
  ];
}

export function boxesMeet(a: Box, b: Box): boolean {
  return (
    a[0] <= b[3] && b[0] <= a[3] && a[1] <= b[4] && b[1] <= a[4] && a[2] <= b[5] && b[2] <= a[5]
  );
}

/** Whether a box may meet the plane through the origin that has this normal. */
export function meetsPlane(box: Box, normal: Point): boolean {
  let lowest = 0;
  let highest = 0;
  let size = 1;
  for (let axis = 0; axis < 3; axis++) {
    const first = (normal[axis] as number) * (box[axis] as number);
    const second = (normal[axis] as number) * (box[axis + 3] as number);
    lowest += Math.min(first, second);
    highest += Math.max(first, second);
    size += Math.abs(first) + Math.abs(second);
  }
  return lowest <= slack * size && highest >= -slack * size;
}
