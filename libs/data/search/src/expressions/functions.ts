import { distanceBetween, isOnMap, parseDouble } from '@kiwi/datatypes';
import type { Position } from '@kiwi/datatypes';
import { numberOf } from '../rows/value.ts';
import type { Value } from '../rows/value.ts';
import { expectNumber, scalarFunction } from './evaluation.ts';
import type { ScalarFunction } from './evaluation.ts';
import { binaryLogarithm, exponential, naturalLogarithm } from './real-functions.ts';
import { stringFunctions } from './string-functions.ts';
import { timeFunctions } from './time-functions.ts';

/** The functions that evaluate all their arguments. The parser knows `exists` and `case`. */
export const functions: ReadonlyMap<string, ScalarFunction> = new Map(
  Object.entries({
    abs: numberFunction(Math.abs),
    ceil: numberFunction(Math.ceil),
    floor: numberFunction(Math.floor),
    sqrt: numberFunction(Math.sqrt),
    exp: numberFunction(exponential),
    log: numberFunction(naturalLogarithm),
    log2: numberFunction(binaryLogarithm),
    to_number: scalarFunction(1, 1, ([value]) => expectNumber(value, 'to_number')),
    geodistance: scalarFunction(2, 4, geoDistance),
    ...stringFunctions,
    ...timeFunctions,
  }),
);

function numberFunction(calculate: (value: number) => number): ScalarFunction {
  return scalarFunction(1, 1, ([value = null]) => calculate(numberOf(value) ?? NaN));
}

/** Metres with two decimals, or NaN. Each place is a text `longitude,latitude` or two numbers. */
function geoDistance(args: readonly Value[]): number {
  const numbers = args.flatMap((value) =>
    typeof value === 'string'
      ? value.split(/ ?, ?| /, 3).map((text) => parseDouble(text) ?? NaN)
      : [numberOf(value) ?? NaN],
  );
  const from = placeAt(numbers, 0);
  const to = placeAt(numbers, 2);
  if (numbers.length !== 4 || from === null || to === null) return NaN;
  return Math.round(100 * distanceBetween(from, to)) / 100;
}

function placeAt(numbers: readonly number[], at: number): Position | null {
  const place = { longitude: numbers[at] ?? NaN, latitude: numbers[at + 1] ?? NaN };
  return !Number.isNaN(place.longitude + place.latitude) && isOnMap(place) ? place : null;
}
