import {
  isJsonContainer,
  isJsonNumber,
  JsonArray,
  jsonFloat,
  JsonObject,
  numericValue,
} from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { CommandError } from '../../table/command-error.ts';
import { units } from '../json-work.ts';
import type { JsonWork } from '../json-work.ts';

const unitsPerRounding = 200;

/** A binary format of floats. */
export interface FloatType {
  readonly name: string;
  /** The nearest number of this type. It is infinite if the value is out of range. */
  round(value: number): number;
}

const floatTypes: readonly FloatType[] = [
  { name: 'FP16', round: rounding(11n, 24n, 65_504) },
  { name: 'BF16', round: rounding(8n, 133n, 3.3895313892515355e38) },
  { name: 'FP32', round: Math.fround },
  { name: 'FP64', round: (value) => value },
];

/** The argument of the option FPHA. */
export function floatTypeArgument(text: string): FloatType {
  const type = floatTypes.find(({ name }) => name === text.toUpperCase());
  if (type === undefined) throw new CommandError('ERR invalid FPHA type');
  return type;
}

/** Turns the elements of all arrays that hold only numbers into floats of a type's precision. */
export function withFloatArrays(node: JsonNode, type: FloatType, work: JsonWork): JsonNode {
  if (!isJsonContainer(node)) return node;
  work.charge(units.value * node.length);
  const nodes = node.nodes();
  if (node instanceof JsonArray && nodes.every(isJsonNumber)) {
    work.charge(unitsPerRounding * nodes.length);
    return JsonArray.of(nodes.map((one) => jsonFloat(shortest(Number(numericValue(one)), type))));
  }
  const converted = nodes.map((inner) => withFloatArrays(inner, type, work));
  return node instanceof JsonArray ? JsonArray.of(converted) : JsonObject.of(converted);
}

/** The number with the fewest digits that is the same float of this type. */
function shortest(value: number, type: FloatType): number {
  const rounded = type.round(value);
  if (!Number.isFinite(rounded)) throw new CommandError(`value out of range for ${type.name}`);
  if (rounded === 0 || type.name === 'FP64') return rounded;
  for (let digits = 1; ; digits++) {
    const candidate = Number(rounded.toPrecision(digits));
    if (type.round(candidate) === rounded) return candidate;
  }
}

/**
 * @param digits the binary digits of a float
 * @param smallestTwos the smallest float is one divided by this power of two
 */
function rounding(digits: bigint, smallestTwos: bigint, max: number): FloatType['round'] {
  const splitter = Number(1n << (53n - digits)) + 1;
  const smallest = 1 / Number(1n << smallestTwos);
  const normalMin = smallest * Number(1n << (digits - 1n));
  // Doubles of this size have the distance of the smallest floats.
  const offset = smallest * Number(3n << 51n);
  return (value) => {
    if (Math.abs(value) < normalMin) return value + offset - offset || 0 * value;
    // Veltkamp's splitting leaves the leading digits, rounded to the nearest.
    const scaled = value * splitter;
    const rounded = scaled - (scaled - value);
    return Math.abs(rounded) <= max ? rounded : Infinity;
  };
}
