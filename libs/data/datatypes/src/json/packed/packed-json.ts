import { endAt, packElement } from '../../string/packed-elements.ts';
import type { Figures } from '../item-tree.ts';
import { jsonDepthMax } from '../json-limits.ts';
import type { JsonArray, JsonNode, JsonObject } from '../json-node.ts';
import { WholeFloat } from '../json-number.ts';

// The packed form of a JSON node, which checkpoints store. Unlike JSON text, it lets a reader skip
// a node in one step. The first byte of a node is its tag:
//
// - Below 0xc0, the node is a string as `packElement` writes it.
// - From 0xe0 on, it is a number in decimal, and the lowest five bits count the characters.
// - A whole float continues with a number, and a bigint with the string of its digits.
// - An array or object continues with the length of its rest, its `Figures` and its nodes. Each of
//   the four numbers takes one or two bytes, as the length of a string does.

export const tags = {
  null: 0xc0,
  false: 0xc1,
  true: 0xc2,
  wholeFloat: 0xc3,
  bigint: 0xc4,
  array: 0xc5,
  object: 0xc6,
  number: 0xe0,
} as const;

/** Only a node with up to this memory estimate is packed. Its packed form is never longer. */
export const packedNodeBytesMax = 16 * 1024;
const twoBytes = 0x80;

export type JsonScalar = Exclude<JsonNode, JsonArray | JsonObject>;

export function packScalar(node: JsonScalar): string {
  if (typeof node === 'string') return packElement(node);
  if (typeof node === 'number') {
    const digits = Object.is(node, -0) ? '-0' : String(node);
    return String.fromCharCode(tags.number + digits.length) + digits;
  }
  if (typeof node === 'bigint') return String.fromCharCode(tags.bigint) + packElement(String(node));
  if (node instanceof WholeFloat) {
    return String.fromCharCode(tags.wholeFloat) + packScalar(node.value);
  }
  return String.fromCharCode(node === null ? tags.null : node ? tags.true : tags.false);
}

/** @param nodes the packed nodes of the array or object */
export function packContainer(tag: number, figures: Figures, nodes: string): string {
  const { length, itemBytes, itemDepth } = figures;
  const rest = countText(length) + countText(itemBytes) + countText(itemDepth) + nodes;
  return String.fromCharCode(tag) + packElement(rest);
}

/** The node at an offset, which must not be an array or object. */
export function scalarAt(text: string, at: number): JsonScalar {
  const tag = text.charCodeAt(at);
  if (tag < tags.null) return text.slice(countEnd(text, at), endAt(text, at));
  if (tag >= tags.number) return Number(text.slice(at + 1, at + 1 + tag - tags.number));
  if (tag === tags.wholeFloat) return new WholeFloat(scalarAt(text, at + 1) as number);
  if (tag === tags.bigint) return BigInt(scalarAt(text, at + 1) as string);
  return tag === tags.null ? null : tag === tags.true;
}

/** The end of the node at an offset, which is the start of the next one. */
export function nodeEnd(text: string, at: number): number {
  const tag = text.charCodeAt(at);
  if (tag < tags.null) return endAt(text, at);
  if (tag >= tags.number) return at + 1 + tag - tags.number;
  if (tag <= tags.true) return at + 1;
  return tag === tags.wholeFloat ? nodeEnd(text, at + 1) : endAt(text, at + 1);
}

/** The figures of the array or object at an offset, and the offset of its first node. */
export function containerAt(text: string, at: number): Figures & { readonly first: number } {
  const lengthAt = countEnd(text, at + 1);
  const bytesAt = countEnd(text, lengthAt);
  const depthAt = countEnd(text, bytesAt);
  return {
    length: countAt(text, lengthAt),
    itemBytes: countAt(text, bytesAt),
    itemDepth: countAt(text, depthAt),
    first: countEnd(text, depthAt),
  };
}

/** Whether a text has the structure of one packed node. */
export function isPackedJson(text: string): boolean {
  return checkedEnd(text, 0, jsonDepthMax) === text.length;
}

/** Works like {@link nodeEnd}, but returns NaN for a damaged node. */
function checkedEnd(text: string, at: number, depthMax: number): number {
  const tag = text.charCodeAt(at);
  if (tag <= tags.true || tag > tags.number) return nodeEnd(text, at);
  const next = text.charCodeAt(at + 1);
  if (tag === tags.wholeFloat) return next > tags.number ? nodeEnd(text, at) : NaN;
  if (tag === tags.bigint) {
    const isInteger = next < twoBytes && /^-?\d+$/.test(scalarAt(text, at + 1) as string);
    return isInteger ? nodeEnd(text, at) : NaN;
  }
  if (tag !== tags.array && tag !== tags.object) return NaN;
  const { length, itemBytes, itemDepth, first } = containerAt(text, at);
  const end = nodeEnd(text, at);
  const isObject = tag === tags.object;
  if (!(itemDepth < depthMax && end <= text.length) || (isObject && length % 2 === 1)) return NaN;
  if (itemBytes < end - first || itemBytes > packedNodeBytesMax) return NaN;
  let place = first;
  let found = 0;
  for (; place < end; found++) {
    if (isObject && found % 2 === 0 && text.charCodeAt(place) >= tags.null) return NaN;
    place = checkedEnd(text, place, itemDepth);
  }
  return place === end && found === length ? end : NaN;
}

function countText(count: number): string {
  if (count < twoBytes) return String.fromCharCode(count);
  return String.fromCharCode(twoBytes | (count >> 8), count & 0xff);
}

function countAt(text: string, at: number): number {
  const first = text.charCodeAt(at);
  return first < twoBytes ? first : (first - twoBytes) * 256 + text.charCodeAt(at + 1);
}

function countEnd(text: string, at: number): number {
  return text.charCodeAt(at) < twoBytes ? at + 1 : at + 2;
}
