import { formatJson } from './format-json.ts';
import { bytesOf, Chunk, containerBytes, ItemTree, nodeOf } from './item-tree.ts';
import type { Item } from './item-tree.ts';
import { JsonObject } from './json-node.ts';

/**
 * Shows a stretch of a document as tokens that determine its content. Think of all nodes in a row,
 * each as long as its memory estimate: the stretch has those that start from `from` to before `to`.
 * So it depends on the content alone, and finding it takes O(log n).
 */
export function visitJson(
  item: Item,
  from: number,
  to: number,
  visit: (token: string) => void,
): void {
  if (from <= 0 && !(item instanceof Chunk)) visitStart(item, visit);
  if (!(item instanceof ItemTree)) return;
  let start = item instanceof Chunk ? 0 : containerBytes;
  for (const inner of item.items) {
    if (start >= to) return;
    const end = start + bytesOf(inner);
    if (end > from) visitJson(inner, from - start, to - start, visit);
    start = end;
  }
}

function visitStart(item: Item, visit: (token: string) => void): void {
  if (item instanceof ItemTree) {
    return visit(`${item instanceof JsonObject ? '{' : '['}${item.length}`);
  }
  const node = nodeOf(item);
  if (typeof node !== 'string') return visit(formatJson(node));
  // The quote is a token of its own, because joining would copy a long string.
  visit('"');
  visit(node);
}
