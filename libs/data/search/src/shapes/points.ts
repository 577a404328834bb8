// Both coordinate systems use directions in space, so one set of tests serves them. The plane is
// z = 1. An edge is a straight line there, and the shorter arc of a great circle on the sphere.
// oxlint-disable-next-line no-restricted-imports -- It only loads a library on first use.
import { createRequire } from 'node:module';
import { cosine, sine } from '@kiwi/datatypes';
import type * as Predicates from 'robust-predicates';

export type Point = readonly [x: number, y: number, z: number];

export const axes = [
  [1, 0, 0],
  [0, 1, 0],
  [0, 0, 1],
] as const;

let orient: typeof Predicates.orient3d | undefined;

/** 1 or -1 for the two sides of the line from `a` to `b`, and 0 if `c` is on it. It is exact. */
export function sideOf(a: Point, b: Point, c: Point): number {
  orient ??= (createRequire(import.meta.url)('robust-predicates') as typeof Predicates).orient3d;
  return Math.sign(orient(a[0], a[1], a[2], b[0], b[1], b[2], c[0], c[1], c[2], 0, 0, 0));
}

export function isSame(a: Point, b: Point): boolean {
  return a[0] === b[0] && a[1] === b[1] && a[2] === b[2];
}

/** Whether a point is on the edge from `a` to `b`, which includes `a` but not `b`. */
export function isOnEdge(a: Point, b: Point, point: Point): boolean {
  if (isSame(b, point) || sideOf(a, b, point) !== 0) return false;
  for (const axis of axes) {
    const side = sideOf(a, b, axis);
    if (side !== 0) return sideOf(a, point, axis) !== -side && sideOf(point, b, axis) === side;
  }
  return false;
}

/** Whether two edges cross at a point that is the end of neither. */
export function edgesCross(a: Point, b: Point, c: Point, d: Point): boolean {
  const side = sideOf(a, b, c);
  return (
    side !== 0 && sideOf(a, b, d) === -side && sideOf(c, d, a) === -side && sideOf(c, d, b) === side
  );
}

/**
 * The direction of a place. It ends on the cylinder around the sphere, where the places of a
 * meridian share x and y. So rounding moves none of them off an edge along that meridian.
 */
export function directionOf(longitude: number, latitude: number): Point {
  if (Math.abs(latitude) === 90) return [0, 0, Math.sign(latitude)];
  const [run, rise] = onCircle(latitude);
  return [...onCircle(longitude), rise / run];
}

/** Opposite angles give exactly opposite results. */
function onCircle(degrees: number): [cosine: number, sine: number] {
  const isFar = degrees > 90 || degrees <= -90;
  const angle = ((isFar ? degrees - Math.sign(degrees) * 180 : degrees) * Math.PI) / 180;
  return isFar ? [-cosine(angle), -sine(angle)] : [cosine(angle), sine(angle)];
}

export function dot(a: Point, b: Point): number {
  return a[0] * b[0] + a[1] * b[1] + a[2] * b[2];
}

export function cross(a: Point, b: Point): Point {
  return [a[1] * b[2] - a[2] * b[1], a[2] * b[0] - a[0] * b[2], a[0] * b[1] - a[1] * b[0]];
}

export function plus(a: Point, b: Point, times = 1): Point {
  return [a[0] + times * b[0], a[1] + times * b[1], a[2] + times * b[2]];
}

export function unit(a: Point): Point {
  const length = Math.sqrt(dot(a, a));
  return [a[0] / length, a[1] / length, a[2] / length];
}
