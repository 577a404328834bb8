import { bytesOf, isJsonContainer } from './item-tree.ts';
import { jsonBytesMax, jsonDepthMax, jsonTooLarge } from './json-limits.ts';
import { JsonObject } from './json-node.ts';
import type { JsonNode } from './json-node.ts';
import { formatJsonNumber } from './json-number.ts';
import { containerAt, nodeEnd, scalarAt, tags } from './packed/packed-json.ts';
import type { JsonScalar } from './packed/packed-json.ts';
import { packedTextOf } from './packed/packed-nodes.ts';
import { TextBuilder } from './text-builder.ts';

/** A smaller value needs no `TextBuilder`, and is written faster without one. */
const smallBytesMax = 4096;

/** The texts between the tokens of JSON. They need not be white space. */
export interface JsonLayout {
  /** Comes once per level at the start of a line. */
  readonly indent: string;
  readonly newline: string;
  /** Comes after the colon of a member. */
  readonly space: string;
}

/**
 * Writes JSON as UTF-8 bytes, as Redis does. Throws a `JsonSizeError` if the text gets longer than
 * `bytesMax`. A compact text is never longer than the memory estimate of its value.
 */
export function formatJson(
  node: JsonNode,
  layout: JsonLayout | null = null,
  bytesMax = jsonBytesMax,
): string {
  if (layout === null && bytesOf(node) <= Math.min(smallBytesMax, bytesMax))
    return formatSmall(node);
  // Refused texts would leave their buffers as garbage, faster than a full node can bear.
  if (lengthBound(node, layout) > bytesMax) write(counter(bytesMax), node, layout, 0);
  const text = new TextBuilder(bytesMax);
  write(text, node, layout, 0);
  return text.text();
}

/** Adds the compact JSON of a value to a text. */
export function appendJson(text: TextBuilder, node: JsonNode): void {
  write(text, node, null, 0);
}

type Text = Pick<TextBuilder, 'add' | 'addRepeated'>;

function lengthBound(node: JsonNode, layout: JsonLayout | null): number {
  const { indent = '', newline = '', space = '' } = layout ?? {};
  return bytesOf(node) * (1 + jsonDepthMax * indent.length + newline.length + space.length);
}

/** Keeps nothing, and throws where a `TextBuilder` would. */
function counter(bytesLeft: number): Text {
  const addRepeated = (piece: string, times: number): void => {
    if ((bytesLeft -= piece.length * times) < 0) throw jsonTooLarge();
  };
  return { add: (piece) => addRepeated(piece, 1), addRepeated };
}

function formatSmall(node: JsonNode): string {
  if (!isJsonContainer(node)) return formatScalar(node);
  const packed = packedTextOf(node);
  if (packed !== null) return formatPacked(packed, 0);
  const isObject = node instanceof JsonObject;
  const nodes = node.nodes();
  let text = isObject ? '{' : '[';
  for (let i = 0; i < nodes.length; i++) {
    if (i > 0) text += isObject && i % 2 === 1 ? ':' : ',';
    text += formatSmall(nodes[i] as JsonNode);
  }
  return text + (isObject ? '}' : ']');
}

/** Writes the packed node at an offset without building its arrays and objects. */
function formatPacked(packed: string, at: number): string {
  const tag = packed.charCodeAt(at);
  const isObject = tag === tags.object;
  if (!isObject && tag !== tags.array) return formatScalar(scalarAt(packed, at));
  const { length, first } = containerAt(packed, at);
  let text = isObject ? '{' : '[';
  for (let i = 0, place = first; i < length; i++, place = nodeEnd(packed, place)) {
    if (i > 0) text += isObject && i % 2 === 1 ? ':' : ',';
    text += formatPacked(packed, place);
  }
  return text + (isObject ? '}' : ']');
}

function formatScalar(node: JsonScalar): string {
  if (typeof node === 'string') return `"${node}"`;
  return node === null || typeof node === 'boolean' ? String(node) : formatJsonNumber(node);
}

function write(text: Text, node: JsonNode, layout: JsonLayout | null, level: number): void {
  if (layout === null && bytesOf(node) <= smallBytesMax) return text.add(formatSmall(node));
  if (typeof node === 'string') return writeString(text, node, '"');
  if (!isJsonContainer(node)) return text.add(formatScalar(node));
  const packed = layout === null ? packedTextOf(node) : null;
  if (packed !== null) return text.add(formatPacked(packed, 0));
  const isObject = node instanceof JsonObject;
  text.add(isObject ? '{' : '[');
  node.forEachNode((inner, i) => {
    if (isObject && i % 2 === 1) {
      if (layout !== null) text.add(layout.space);
      return write(text, inner, layout, level + 1);
    }
    if (i > 0) text.add(',');
    if (layout !== null) breakLine(text, layout, level + 1);
    if (isObject) writeString(text, inner as string, '":');
    else write(text, inner, layout, level + 1);
  });
  if (layout !== null && node.length > 0) breakLine(text, layout, level);
  text.add(isObject ? '}' : ']');
}

function writeString(text: Text, escaped: string, end: string): void {
  if (escaped.length <= smallBytesMax) return text.add(`"${escaped}${end}`);
  // With its quotes, a long string would be copied on the heap.
  for (const piece of ['"', escaped, end]) text.add(piece);
}

function breakLine(text: Text, { newline, indent }: JsonLayout, level: number): void {
  text.add(newline);
  text.addRepeated(indent, level);
}
