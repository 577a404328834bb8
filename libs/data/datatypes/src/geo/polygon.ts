import { toDegrees, toRadians } from './distance.ts';
import type { CellBounds, Position } from './geohash.ts';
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
  let [x, y, z] = [0, 0, 0];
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
export function isInPolygon(
  { vertices, bounds }: Polygon,
  { longitude, latitude }: Position,
): boolean {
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
  const [across, up] = [Math.abs(x) / length, Math.abs(y) / length];
  const angle = up <= across ? arcSine(up) : Math.PI / 2 - arcSine(across);
  return toDegrees((y < 0 ? -1 : 1) * (x < 0 ? Math.PI - angle : angle));
}
