import { isJsonContainer } from './item-tree.ts';
import { JsonObject } from './json-node.ts';
import type { JsonArray, JsonNode } from './json-node.ts';
import { formatJsonNumber } from './json-number.ts';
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
 * Writes JSON as UTF-8 bytes, as Redis does. Throws a `JsonError` if the text gets too long, which
 * the compact text of a document never does.
 */
export function formatJson(node: JsonNode, layout: JsonLayout | null = null): string {
  if (!isJsonContainer(node)) return formatScalar(node);
  if (layout === null && node.bytes <= smallBytesMax) return formatSmall(node);
  const text = new TextBuilder();
  write(text, node, layout, 0);
  return text.text();
}

function formatSmall(node: JsonNode): string {
  if (!isJsonContainer(node)) return formatScalar(node);
  const isObject = node instanceof JsonObject;
  const nodes = node.nodes();
  let text = isObject ? '{' : '[';
  for (let i = 0; i < nodes.length; i++) {
    if (i > 0) text += isObject && i % 2 === 1 ? ':' : ',';
    text += formatSmall(nodes[i] as JsonNode);
  }
  return text + (isObject ? '}' : ']');
}

function formatScalar(node: Exclude<JsonNode, JsonArray | JsonObject>): string {
  if (typeof node === 'string') return `"${node}"`;
  return node === null || typeof node === 'boolean' ? String(node) : formatJsonNumber(node);
}

function write(text: TextBuilder, node: JsonNode, layout: JsonLayout | null, level: number): void {
  if (!isJsonContainer(node)) return text.add(formatScalar(node));
  const isObject = node instanceof JsonObject;
  const nodes = node.nodes();
  text.add(isObject ? '{' : '[');
  for (let i = 0; i < nodes.length; i++) {
    if (i > 0) text.add(',');
    if (layout !== null) breakLine(text, layout, level + 1);
    if (isObject) {
      text.add(`"${nodes[i++] as string}":`);
      if (layout !== null) text.add(layout.space);
    }
    write(text, nodes[i] as JsonNode, layout, level + 1);
  }
  if (layout !== null && nodes.length > 0) breakLine(text, layout, level);
  text.add(isObject ? '}' : ']');
}

function breakLine(text: TextBuilder, { newline, indent }: JsonLayout, level: number): void {
  text.add(newline);
  text.addRepeated(indent, level);
}
