import { CommandError } from '@kiwi/commands';
import type { Steps } from '@kiwi/keyspace';
import { shapeHolesMax, shapePointsMax } from '../limits.ts';
import { directionOf, isSame } from './points.ts';
import type { Point } from './points.ts';
import type { Work } from './ring.ts';

/** Within this range, no product of coordinates overflows or underflows, so all tests are exact. */
const magnitudeMin = 1e-50;
const magnitudeMax = 1e50;

const blanks = /[ \t\r\n]*/y;
const number = /[+-]?(?:\d{1,99}(?:\.\d{0,99})?|\.\d{1,99})(?:e[+-]?\d{1,3})?(?![\w.+-])/iy;

/** It never quotes the text, because FT.INFO and the log show why a document was not indexed. */
export function invalidShape(reason: string): CommandError {
  return new CommandError(`ERR invalid shape: ${reason}`);
}

/** Reads a POINT or POLYGON in well-known text. */
export class WktParser {
  readonly #text: string;
  readonly #isSpherical: boolean;
  #at = 0;
  #points = 0;

  constructor(text: string, isSpherical: boolean) {
    this.#text = text;
    this.#isSpherical = isSpherical;
  }

  /** The rings, without points that repeat the one before them, and without the closing ones. */
  *rings(work: Work): Steps<Point[][]> {
    const type = this.#expect(/point|polygon/iy, 'POINT or POLYGON').toUpperCase();
    const rings: Point[][] = [];
    this.#expect(/\(/y, '(');
    if (type === 'POINT') rings.push([this.#point()]);
    else {
      do {
        if (rings.length > shapeHolesMax) throw this.#error(`up to ${shapeHolesMax} holes`);
        rings.push(yield* this.#ring(work));
      } while (this.#take(/,/y) !== null);
    }
    this.#expect(/\)/y, ')');
    this.#expect(/$/y, 'the end');
    return rings;
  }

  *#ring(work: Work): Steps<Point[]> {
    this.#expect(/\(/y, '(');
    const first = this.#point();
    const points = [first];
    while (this.#expect(/[,)]/y, 'a comma or )') === ',') {
      const point = this.#point();
      if (!isSame(point, points.at(-1) as Point)) points.push(point);
      if (work.isDue(this.#isSpherical ? 10_000 : 1000)) yield;
    }
    if (!isSame(points.pop() as Point, first))
      throw this.#error('a ring to end with its first point');
    if (points.length < 3) throw this.#error('a ring of three different points or more');
    return points;
  }

  #point(): Point {
    if (++this.#points > shapePointsMax) throw this.#error(`up to ${shapePointsMax} points`);
    if (!this.#isSpherical)
      return [this.#number('a number', magnitudeMax), this.#number('a number', magnitudeMax), 1];
    return directionOf(this.#number('a longitude', 180), this.#number('a latitude', 90));
  }

  #number(what: string, max: number): number {
    const token = this.#expect(number, what);
    const size = Math.abs(Number(token));
    if (size <= max && (size === 0 || size >= magnitudeMin)) return Number(token);
    this.#at -= token.length;
    throw this.#error(
      size > max
        ? `${what} from -${max} to ${max}`
        : `0, or a magnitude of ${magnitudeMin} or more`,
    );
  }

  #expect(pattern: RegExp, what: string): string {
    const token = this.#take(pattern);
    if (token === null) throw this.#error(what);
    return token;
  }

  #take(pattern: RegExp): string | null {
    blanks.lastIndex = this.#at;
    blanks.test(this.#text);
    pattern.lastIndex = this.#at = blanks.lastIndex;
    const token = pattern.exec(this.#text)?.[0] ?? null;
    this.#at += token?.length ?? 0;
    return token;
  }

  #error(expected: string): CommandError {
    return invalidShape(`expected ${expected} at offset ${this.#at}`);
  }
}
