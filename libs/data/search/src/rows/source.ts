import { jsonValuesAt } from '@kiwi/commands';
import type { JsonPath } from '@kiwi/commands';
import {
  formatJson,
  isJsonContainer,
  JsonArray,
  JsonSizeError,
  numericValue,
  parseDouble,
  unescapeJsonString,
  unshared,
} from '@kiwi/datatypes';
import type { JsonNode, ReadonlyHashValue, ReadonlyJsonValue } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { fieldNamed } from '../definition/index-definition.ts';
import type { Field, IndexDefinition } from '../definition/index-definition.ts';
import { pathOf } from '../documents/json-items.ts';
import { readField } from '../documents/read-document.ts';
import { resultBytesMax } from '../limits.ts';
import type { Budget } from '../queries/budget.ts';
import { absent, bytesOfCell, formatExact } from './value.ts';
import type { Cell } from './value.ts';

/** Reads one cell from a document. */
export type Source = (value: ReadonlyValue, budget: Budget) => Cell;

interface Reading {
  /** Whether a NUMERIC field gives a number, and not its stored text. */
  readonly isTyped: boolean;
  /** From dialect 3 on, a JSON path gives an array of all its matches, and not the first. */
  readonly dialect: number;
  /** Whether a hash's NUMERIC field gives its shortest text, such as 19.9 for 19.90. */
  readonly shortensNumbers?: boolean;
  /** Whether a JSON boolean gives its tag, such as `true`, and not 1 or 0. */
  readonly spellsBooleans?: boolean;
}

/** The source for the name of a field of the index, a field of a hash, or a JSON path. */
export function sourceOf(definition: IndexDefinition, name: string, reading: Reading): Source {
  const field = fieldNamed(definition, name);
  const identifier = field?.identifier ?? name;
  const isNumber = reading.isTyped && field?.type === 'NUMERIC';
  if (definition.keyType === 'HASH') {
    const source = hashField(identifier, isNumber);
    if (reading.shortensNumbers !== true || field?.type !== 'NUMERIC') return source;
    return (value, budget) => shortest(source(value, budget));
  }
  if (field === undefined && !name.startsWith('$')) return () => absent;
  return jsonPath(pathOf(identifier), isNumber, reading);
}

/** The value that the index sorts by. */
export function sortKeySource(definition: IndexDefinition, field: Field): Source {
  return (value) => {
    const sortKey = readField(definition, field, value)?.sortKey ?? absent;
    return typeof sortKey === 'string' ? unshared(sortKey) : sortKey;
  };
}

/** All fields and values of a hash, in turn. */
export const wholeHash: Source = (value, budget) => {
  const items: string[] = [];
  let bytes = 0;
  (value as ReadonlyHashValue).forEach((text, field) => {
    items.push(field, text);
    // The hash may be larger than memory.
    bytes += bytesOfCell(field) + bytesOfCell(text);
    if (bytes > resultBytesMax) budget.hold(Infinity);
  });
  return items;
};

function hashField(name: string, isNumber: boolean): Source {
  return (value) => {
    const text = (value as ReadonlyHashValue).get(name);
    if (text === undefined) return absent;
    return (isNumber ? parseDouble(text) : null) ?? text;
  };
}

/** A large integer stays as it is, because a double would change its last digits. */
function shortest(cell: Cell): Cell {
  const number = typeof cell === 'string' ? parseDouble(cell) : null;
  return number !== null && Math.abs(number) < 2 ** 53 ? formatExact(number) : cell;
}

function jsonPath(path: JsonPath, isNumber: boolean, reading: Reading): Source {
  const givesAll = reading.dialect >= 3;
  return (value, budget) => {
    const nodes = jsonValuesAt((value as ReadonlyJsonValue).root, path);
    budget.spend(nodes.length);
    if (nodes.length === 0) return absent;
    const node = givesAll ? JsonArray.of(nodes) : (nodes[0] as JsonNode);
    if (node === null) return null;
    if (typeof node === 'string') return unshared(unescapeJsonString(node));
    if (typeof node === 'boolean') return reading.spellsBooleans ? String(node) : Number(node);
    if (isJsonContainer(node)) return jsonText(node, budget);
    const number = numericValue(node);
    return typeof number === 'bigint' && !isNumber ? String(number) : Number(number);
  };
}

function jsonText(node: JsonNode, budget: Budget): string {
  try {
    const text = formatJson(node, null, resultBytesMax);
    budget.spend(text.length >>> 2);
    return unshared(text);
  } catch (error) {
    if (error instanceof JsonSizeError) budget.hold(Infinity);
    throw error;
  }
}
