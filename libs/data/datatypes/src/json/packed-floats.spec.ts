import { describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { bytesOf, containerBytes } from './item-tree.ts';
import { formatJson } from './format-json.ts';
import { JsonArray } from './json-node.ts';
import type { JsonNode } from './json-node.ts';
import { WholeFloat } from './json-number.ts';
import { JsonValue } from './json-value.ts';
import { visitJson } from './visit-json.ts';

const embedding = (round: (value: number) => number, length = 1536): number[] =>
  Array.from({ length }, (_, at) => round((at - 700.3) / 7));

function restored(value: JsonValue): JsonValue {
  const steps = JsonValue.restore(value.parts().map((part) => value.contentOf(part)));
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}

describe('a long array of floats', () => {
  it.each([
    ['doubles', Number, 16_000],
    ['singles', Math.fround, 9500],
  ])(
    'of %s takes less memory than its replicated estimate, also after a restart',
    (_, round, most) => {
      const value = JsonValue.parse(JSON.stringify({ embedding: embedding(round) }));
      expect(value.memoryBytes).toBeGreaterThan(40_000);
      expect(value.heapBytes).toBeLessThan(most);
      expect(restored(value).heapBytes).toBe(value.heapBytes);
    },
  );

  it('shows the same content, size and digest as plain nodes, through all changes', async () => {
    const other = fc.constantFrom<JsonNode>(
      0,
      -7,
      2 ** 53 - 1,
      1e300,
      5e-324,
      0.1,
      0.5,
      null,
      'x',
      2n ** 63n,
      new WholeFloat(-0),
    );
    const change = fc.tuple(fc.nat(900), fc.nat(100), fc.array(other, { maxLength: 3 }));
    await fc.assert(
      fc.property(fc.boolean(), fc.array(change), (isSingle, changes) => {
        const nodes: JsonNode[] = embedding(isSingle ? Math.fround : Number, 900);
        const value = new JsonValue(JsonArray.of(nodes));
        for (const [place, length, added] of changes) {
          const start = place % nodes.length;
          const end = Math.min(start + (length % 2) * length, nodes.length - 1);
          value.setRoot((value.root as JsonArray).withRange(start, end, added));
          nodes.splice(start, end - start, ...added);
          value.setRoot((value.root as JsonArray).withValueAt(length % nodes.length, 0.25));
          nodes[length % nodes.length] = 0.25;
        }
        const texts = nodes.map((node) => formatJson(node));
        for (const one of [value, restored(value)]) {
          const root = one.root as JsonArray;
          const tokens: string[] = [];
          visitJson(root, 0, Infinity, (token) => tokens.push(token));
          expect(tokens.join('')).toBe(`[${nodes.length}${texts.join('').replaceAll('x"', 'x')}`);
          expect(one.toString()).toBe(`[${texts.join()}]`);
          expect(nodes.map((_, at) => root.valueAt(at))).toEqual(nodes);
          expect(root.bytes).toBe(
            nodes.reduce((sum: number, node) => sum + bytesOf(node), containerBytes),
          );
          expect(one.heapBytes).toBeGreaterThan(4 * nodes.length);
        }
      }),
      { numRuns: 40 },
    );
  });
});
