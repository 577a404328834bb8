import {
  distanceBetween,
  distanceOfLatitudes,
  earthRadius,
  isCloserThan,
  toDegrees,
  toRadians,
} from './distance.ts';
import { boundsOf, cellOf, isOnMap, neighbourOf, stepsMax } from './geohash.ts';
import type { Cell, CellBounds, Position } from './geohash.ts';
import { arcSine, cosine, sine } from './trigonometry.ts';

/** An area whose edges are straight lines in longitude and latitude. */
export interface Polygon {
  readonly vertices: readonly Position[];
  /** The mean direction of the vertices, seen from the middle of the earth. */
  readonly center: Position;
  readonly bounds: CellBounds;
}

export function polygonOf(vertices: readonly Position[]): Polygon {
  const bounds = { west: Infinity, east: -Infinity, south: Infinity, north: -Infinity };
  let x = 0;
  let y = 0;
  let z = 0;
  for (const { longitude, latitude } of vertices) {
    bounds.west = Math.min(bounds.west, longitude);
    bounds.east = Math.max(bounds.east, longitude);
    bounds.south = Math.min(bounds.south, latitude);
    bounds.north = Math.max(bounds.north, latitude);
    const fromAxis = cosine(toRadians(latitude));
    x += fromAxis * cosine(toRadians(longitude));
    y += fromAxis * sine(toRadians(longitude));
    z += sine(toRadians(latitude));
  }
  const center = { longitude: degreesOf(x, y), latitude: degreesOf(Math.sqrt(x * x + y * y), z) };
  return { vertices, center, bounds };
}

/** Whether a line from the position to the east crosses an odd number of edges. */
function isInPolygon({ vertices, bounds }: Polygon, { longitude, latitude }: Position): boolean {
  if (latitude < bounds.south || latitude > bounds.north) return false;
  let isInside = false;
  let from = vertices.at(-1) as Position;
  for (const to of vertices) {
    if (to.latitude > latitude !== from.latitude > latitude) {
      const shift =
        ((from.longitude - to.longitude) * (latitude - to.latitude)) /
        (from.latitude - to.latitude);
      if (longitude < to.longitude + shift) isInside = !isInside;
    }
    from = to;
  }
  return isInside;
}

/** The direction of a point. `Math.atan2` need not give the same result on every machine. */
function degreesOf(x: number, y: number): number {
  const length = Math.sqrt(x * x + y * y);
  if (length === 0) return 0;
  const across = Math.abs(x) / length;
  const up = Math.abs(y) / length;
  const angle = up <= across ? arcSine(up) : Math.PI / 2 - arcSine(across);
  return toDegrees((y < 0 ? -1 : 1) * (x < 0 ? Math.PI - angle : angle));
}

/** A polygon, or a circle or a rectangle around a position, in metres. */
export type SearchShape =
  | Polygon
  | { readonly center: Position; readonly radius: number }
  | { readonly center: Position; readonly width: number; readonly height: number };

/** Half of the equator on the map, in metres. */
const mapHalf = 20037726.37;

/** Whether a position is inside the shape. */
export function isWithin(shape: SearchShape, position: Position): boolean {
  if ('vertices' in shape) return isInPolygon(shape, position);
  const { center } = shape;
  if ('radius' in shape) return isCloserThan(center, position, shape.radius);
  if (distanceOfLatitudes(position.latitude, center.latitude) > shape.height / 2) return false;
  const onSameLatitude = { longitude: center.longitude, latitude: position.latitude };
  return isCloserThan(position, onSameLatitude, shape.width / 2);
}

/**
 * The cells that cover a shape: the centre's cell and the neighbours it needs, in Redis's order.
 * This order determines the order of the results.
 */
export function cellsCovering(shape: SearchShape): readonly Cell[] {
  const box = boundingBox(shape);
  const center = middleCell(shape, box);
  const cell = boundsOf(center);
  const isNarrow = center.steps >= 2;
  const needs = {
    south: !(isNarrow && cell.south < box.south),
    north: !(isNarrow && cell.north > box.north),
    west: !(isNarrow && cell.west < box.west),
    east: !(isNarrow && cell.east > box.east),
  };
  const around: readonly (readonly [columns: number, rows: number])[] = [
    ...([
      [0, 0],
      [0, 1],
      [0, -1],
      [1, 0],
      [-1, 0],
    ] as const),
    ...([
      [1, 1],
      [-1, 1],
      [1, -1],
      [-1, -1],
    ] as const),
  ];
  const cells = around
    .filter(
      ([columns, rows]) =>
        (columns <= 0 || needs.east) &&
        (columns >= 0 || needs.west) &&
        (rows <= 0 || needs.north) &&
        (rows >= 0 || needs.south),
    )
    .map(([columns, rows]) => neighbourOf(center, columns, rows));
  // On a map with two columns, the eastern and western neighbours are the same cell.
  return cells.filter((one, i) => i < 2 || !isSameCell(one, cells[i - 1] as Cell));
}

function middleCell(shape: SearchShape, box: CellBounds): Cell {
  // The centre of a polygon can be nearer to a pole than the map reaches.
  const position = isOnMap(shape.center) ? shape.center : { longitude: 0, latitude: 0 };
  let cell = cellOf(position, stepsFor(shape));
  if (cell.steps > 1 && exceedsNeighbours(cell, shape, box))
    cell = cellOf(position, cell.steps - 1);
  // It can also lie far from the middle of the bounds.
  while ('vertices' in shape && cell.steps > 1 && !coversWithNeighbours(cell, box)) {
    cell = cellOf(position, cell.steps - 1);
  }
  return cell;
}

function coversWithNeighbours(cell: Cell, box: CellBounds): boolean {
  const { west, east, south, north } = boundsOf(cell);
  const width = east - west;
  const height = north - south;
  return (
    west - width <= box.west &&
    east + width >= box.east &&
    south - height <= box.south &&
    north + height >= box.north
  );
}

function isSameCell(a: Cell, b: Cell): boolean {
  return a.x === b.x && a.y === b.y;
}

/** Chooses the resolution of the grid so that nine cells usually cover the shape. */
function stepsFor(shape: SearchShape): number {
  const reach = reachOf(shape);
  if (reach === 0) return stepsMax;
  let steps = -1;
  for (let range = reach; range < mapHalf; range *= 2) steps++;
  // Cells get narrower towards the poles.
  const latitude = Math.abs(shape.center.latitude);
  if (latitude > 66) steps--;
  if (latitude > 80) steps--;
  return Math.max(1, Math.min(stepsMax, steps));
}

/** The largest distance from the centre. */
function reachOf(shape: SearchShape): number {
  if ('radius' in shape) return shape.radius;
  if ('vertices' in shape) {
    const { west, east, south, north } = shape.bounds;
    const corners = [west, east].flatMap((longitude) =>
      [south, north].map((latitude) => ({ longitude, latitude })),
    );
    return Math.max(...corners.map((corner) => distanceBetween(shape.center, corner)));
  }
  return Math.sqrt((shape.width / 2) ** 2 + (shape.height / 2) ** 2);
}

/** The range of degrees that contains the whole shape. */
function boundingBox(shape: SearchShape): CellBounds {
  if ('vertices' in shape) return shape.bounds;
  const { longitude, latitude } = shape.center;
  const [width, height] =
    'radius' in shape ? [shape.radius, shape.radius] : [shape.width / 2, shape.height / 2];
  const latitudes = toDegrees(height / earthRadius);
  // The side closer to a pole spans more degrees.
  const widest = latitude < 0 ? latitude - latitudes : latitude + latitudes;
  const longitudes = toDegrees(width / earthRadius / cosine(toRadians(widest)));
  return {
    west: longitude - longitudes,
    east: longitude + longitudes,
    south: latitude - latitudes,
    north: latitude + latitudes,
  };
}

/**
 * Whether the shape is so close to an edge of its cell that the neighbours on that side cannot
 * cover it.
 */
function exceedsNeighbours(center: Cell, shape: SearchShape, box: CellBounds): boolean {
  return (
    boundsOf(neighbourOf(center, 0, 1)).north < box.north ||
    boundsOf(neighbourOf(center, 0, -1)).south > box.south ||
    boundsOf(neighbourOf(center, 1, 0)).east < box.east ||
    boundsOf(neighbourOf(center, -1, 0)).west > box.west
  );
}
