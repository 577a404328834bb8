import {
  isJsonInteger,
  isJsonNumber,
  JsonArray,
  JsonObject,
  numericValue,
  unescapeJsonString,
} from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import { units } from '../json-work.ts';
import type { PathWork } from '../json-work.ts';
import type { Comparison } from './json-path.ts';
import { matchesPattern } from './pattern.ts';

/**
 * Whether a comparison holds for any pair of the values on its sides. `!=` is the opposite of `==`,
 * so it holds for a missing value.
 */
export function compares(
  operator: Comparison,
  lefts: readonly JsonNode[],
  rights: readonly JsonNode[],
  isRightLiteral: boolean,
  work: PathWork,
): boolean {
  if (operator === '!=') return !compares('==', lefts, rights, isRightLiteral, work);
  return lefts.some((left) =>
    rights.some((right) => {
      if (operator === '==') return isEqual(left, right, false, work);
      work.charge(units.value);
      if (operator === '=~') {
        const areStrings = typeof left === 'string' && typeof right === 'string';
        return areStrings && matchesPattern(left, right, isRightLiteral, work);
      }
      const order = orderOf(left, right, work);
      if (order === 0) return operator.endsWith('=');
      return order !== null && order < 0 === operator.startsWith('<');
    }),
  );
}

/**
 * Whether two values have the same content. The order of members does not matter.
 *
 * @param isStrict whether an integer differs from every float
 */
export function isEqual(a: JsonNode, b: JsonNode, isStrict: boolean, work: PathWork): boolean {
  work.charge(units.value);
  if (isJsonNumber(a) && isJsonNumber(b)) {
    return (!isStrict || isJsonInteger(a) === isJsonInteger(b)) && orderOf(a, b, work) === 0;
  }
  if (a instanceof JsonArray && b instanceof JsonArray) {
    if (a.size !== b.size) return false;
    work.charge(a.size);
    for (let i = 0; i < a.size; i++) {
      if (!isEqual(a.valueAt(i), b.valueAt(i), isStrict, work)) return false;
    }
    return true;
  }
  if (a instanceof JsonObject && b instanceof JsonObject) {
    if (a.size !== b.size) return false;
    work.charge(a.size * units.search(a.size));
    for (let i = 0; i < a.size; i++) {
      const name = a.nameAt(i);
      work.charge(units.text(name.length) * units.search(a.size));
      const position = b.positionOf(name);
      if (position < 0 || !isEqual(a.valueAt(i), b.valueAt(position), isStrict, work)) return false;
    }
    return true;
  }
  if (typeof a === 'string') work.charge(units.text(a.length));
  return a === b;
}

/** Negative if `a` comes first. Null for values that have no order. */
function orderOf(a: JsonNode, b: JsonNode, work: PathWork): number | null {
  if (isJsonNumber(a) && isJsonNumber(b)) return sign(numericValue(a), numericValue(b));
  if (typeof a === 'string' && typeof b === 'string') {
    work.charge(a.length + b.length);
    return sign(unescapeJsonString(a), unescapeJsonString(b));
  }
  if (typeof a === 'boolean' && typeof b === 'boolean') return Number(a) - Number(b);
  return a === null && b === null ? 0 : null;
}

function sign<Value>(a: Value, b: Value): number {
  return a < b ? -1 : Number(a > b);
}
