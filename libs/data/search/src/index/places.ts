// A place is a cell of a grid with 2^26 columns and rows, which are at most 60 cm wide. Its number
// counts the cells row by row from the south, so the places of a circle lie in one range.
import { isWithin } from '@kiwi/datatypes';
import type { Position } from '@kiwi/datatypes';

const cells = 0x400_0000;

/** A degree of latitude is a little longer, so a band that is computed with this is wide enough. */
const metersPerDegree = 111_000;

export function placeOf({ longitude, latitude }: Position): number {
  return cells * cellOf(latitude, 90) + cellOf(longitude, 180);
}

/** The centre of a place. */
export function positionOf(place: number): Position {
  const row = Math.floor(place / cells);
  return { longitude: degreesOf(place - row * cells, 180), latitude: degreesOf(row, 90) };
}

/** The range in which the places of a circle lie, and the test for those in that range. */
export function circleOf(centre: Position, radius: number) {
  // The centre moves to its cell as the documents did, so equal positions have the distance 0.
  const circle = { center: positionOf(placeOf(centre)), radius };
  const { longitude, latitude } = circle.center;
  const height = (radius + 1) / metersPerDegree;
  // This only spares the exact test, with a wide margin, so V8's cosine decides no result.
  const narrowing = Math.cos((Math.min(90, Math.abs(latitude) + height) * Math.PI) / 180);
  const width = (2 * height) / Math.max(narrowing, 1e-9);
  return {
    min: cells * cellOf(latitude - height, 90),
    max: cells * (cellOf(latitude + height, 90) + 1) - 1,
    accepts: (place: number): boolean => {
      const position = positionOf(place);
      const apart = Math.abs(position.longitude - longitude);
      return Math.min(apart, 360 - apart) <= width && isWithin(circle, position);
    },
  };
}

function cellOf(degrees: number, max: number): number {
  return Math.max(0, Math.min(cells - 1, Math.floor(((degrees + max) / (2 * max)) * cells)));
}

function degreesOf(cell: number, max: number): number {
  return ((cell + 0.5) / cells) * 2 * max - max;
}
