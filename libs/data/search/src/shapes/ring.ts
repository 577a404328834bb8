import type { Steps } from '@kiwi/keyspace';
import type { Pace } from '../tables/pace.ts';
import { boxesMeet, boxOf, meetsPlane, unionOf } from './boxes.ts';
import type { Box } from './boxes.ts';
import { axes, cross, dot, edgesCross, isOnEdge, isSame, sideOf, unit } from './points.ts';
import type { Point } from './points.ts';

/** Where the parts of an outline lie with regard to a ring, as bits. `along` implies `on`. */
export const lies = { inside: 1, outside: 2, on: 4, along: 8 } as const;

/** A spherical polygon stays this far within its hemisphere, which is about 6 m on Earth. */
export const horizonMargin = 1e-6;

export type Work = Pick<Pace, 'isDue'>;

const edgeWork = 300;
const edgesPerLeaf = 4;

/** Edges in a row. Those of real outlines lie close together, so halving them makes a good tree. */
interface Span {
  readonly from: number;
  readonly to: number;
  readonly box: Box;
  readonly halves: readonly Span[];
}

/** A closed outline, or a single point. Edge `i` leads from point `i` to the next. */
export class Ring {
  readonly points: readonly Point[];
  /** The middle of a hemisphere that has the whole ring, or null in the plane. */
  readonly #centre: Point | null;
  #tree: Span | undefined;
  #innerSide: number | undefined;

  constructor(points: readonly Point[], centre: Point | null) {
    this.points = points;
    this.#centre = centre;
  }

  at(index: number): Point {
    return this.points[(index + this.points.length) % this.points.length] as Point;
  }

  /** Whether it neither crosses nor touches itself. */
  *isSimple(work: Work): Steps<boolean> {
    yield* this.#buildTree(work);
    for (let edge = 0; edge < this.points.length; edge++) {
      const a = this.at(edge);
      const b = this.at(edge + 1);
      const near = this.#edgesNear(a, b);
      for (const other of near) {
        if (work.isDue(edgeWork)) yield;
        if (other === edge) continue;
        const c = this.at(other);
        const d = this.at(other + 1);
        if (isOnEdge(a, b, c) || (b !== c && a !== d && edgesCross(a, b, c, d))) return false;
      }
    }
    return true;
  }

  /** Where another outline `lies`. It ends at the first crossing, and may then miss `along`. */
  *locate(outline: Ring, work: Work): Steps<number> {
    const { length } = outline.points;
    if (this.#tree === undefined) yield* this.#buildTree(work);
    if (length === 1) return yield* this.#locatePoint(outline.at(0), work);
    if (outline.#tree === undefined) yield* outline.#buildTree(work);
    const { box } = this.#tree as Span;
    let found = 0;
    for (const edge of outline.#edges((it) => boxesMeet(it, box))) {
      const a = outline.at(edge);
      const b = outline.at(edge + 1);
      for (const own of this.#edgesNear(a, b)) {
        if (edgesCross(a, b, this.at(own), this.at(own + 1)))
          return lies.inside | lies.outside | lies.on;
        found |= this.#departure(own, a, b);
        if (work.isDue(edgeWork)) yield;
      }
      if (work.isDue(2 * edgeWork)) yield;
    }
    return found === 0 ? yield* this.#locatePoint(outline.at(0), work) : found;
  }

  /** Where the edge from `a` to `b` goes after it has touched an edge of this ring, or else 0. */
  #departure(edge: number, a: Point, b: Point): number {
    const c = this.at(edge);
    const d = this.at(edge + 1);
    const isAtCorner = isSame(a, c) || isOnEdge(a, b, c);
    const isMidway = !isSame(a, c) && isOnEdge(c, d, a);
    if (!isAtCorner && !isMidway) return 0;
    const inner = (this.#innerSide ??= this.#findInnerSide());
    const depth = inner * sideOf(c, d, b);
    const fromMidway = isMidway ? placeAt(depth) : 0;
    if (!isAtCorner) return fromMidway;
    const join = this.#turnAt(edge) === inner ? Math.min : Math.max;
    return fromMidway | placeAt(join(depth, inner * sideOf(this.at(edge - 1), c, b)));
  }

  /** A point is inside if the way from it to the horizon crosses an odd number of edges. */
  *#locatePoint(point: Point, work: Work): Steps<number> {
    if (work.isDue(4 * edgeWork)) yield;
    const direction = unit(point);
    if (this.#centre !== null && dot(this.#centre, direction) < horizonMargin / 2)
      return lies.outside;
    const horizon = this.#horizon;
    const normal = cross(direction, horizon);
    let isInside = false;
    for (const edge of this.#edges((box) => meetsPlane(box, normal))) {
      const c = this.at(edge);
      const d = this.at(edge + 1);
      if (isOnEdge(c, d, point)) return lies.on;
      const isAbove = sideOf(point, horizon, c) > 0;
      const passes = isAbove !== sideOf(point, horizon, d) > 0;
      if (passes && isAbove === sideOf(c, d, point) < 0) isInside = !isInside;
      if (work.isDue(edgeWork)) yield;
    }
    return isInside ? lies.inside : lies.outside;
  }

  /** A ring turns inwards at its outermost corner. */
  #findInnerSide(): number {
    const horizon = this.#horizon;
    let outermost = -1;
    this.points.forEach((point, index) => {
      const isFurther = outermost < 0 || sideOf(horizon, this.at(outermost), point) > 0;
      if (isFurther && this.#turnAt(index) !== 0) outermost = index;
    });
    return this.#turnAt(outermost);
  }

  #turnAt(index: number): number {
    return sideOf(this.at(index - 1), this.at(index), this.at(index + 1));
  }

  /** A point on the rim of the hemisphere. In the plane, it is infinitely far away. */
  get #horizon(): Point {
    const centre = this.#centre;
    return centre === null ? axes[0] : cross(centre, axes[Math.abs(centre[0]) < 0.5 ? 0 : 1]);
  }

  #edgesNear(a: Point, b: Point): number[] {
    const around = boxOf([a, b], this.#centre !== null);
    return this.#edges((box) => boxesMeet(box, around));
  }

  #edges(
    accepts: (box: Box) => boolean,
    span = this.#tree as Span,
    found: number[] = [],
  ): number[] {
    if (!accepts(span.box)) return found;
    for (const half of span.halves) this.#edges(accepts, half, found);
    if (span.halves.length === 0)
      for (let edge = span.from; edge < span.to; edge++) found.push(edge);
    return found;
  }

  *#buildTree(work: Work): Steps {
    let spans: Span[] = [];
    for (let from = 0; from < this.points.length; from += edgesPerLeaf) {
      const to = Math.min(from + edgesPerLeaf, this.points.length);
      const points = [...this.points.slice(from, to), this.at(to)];
      spans.push({ from, to, box: boxOf(points, this.#centre !== null), halves: [] });
      if (work.isDue(edgesPerLeaf * edgeWork)) yield;
    }
    while (spans.length > 1) {
      const joined: Span[] = [];
      for (let at = 0; at < spans.length; at += 2) {
        const a = spans[at] as Span;
        const b = spans[at + 1];
        joined.push(
          b === undefined
            ? a
            : { from: a.from, to: b.to, box: unionOf(a.box, b.box), halves: [a, b] },
        );
        if (work.isDue(edgeWork)) yield;
      }
      spans = joined;
    }
    this.#tree = spans[0];
  }
}

function placeAt(depth: number): number {
  return lies.on | (depth === 0 ? lies.along : depth > 0 ? lies.inside : lies.outside);
}
