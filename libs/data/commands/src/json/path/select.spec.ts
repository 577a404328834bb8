import { describe, expect, it } from '@jest/globals';
import { JsonValue } from '@kiwi/datatypes';
import { jsonPathOf, jsonValuesAt } from './read-path.ts';

const nested = (depth: number): string => (depth === 0 ? '[]' : `[${nested(depth - 1)},{}]`);

describe('a path in a packed document', () => {
  it.each(['[0,0]', '[0,1,0,1]', '[0,0,0,0,0,0,0,0,0,1,0]', '..[0,0]'])(
    'unpacks each value once, although %s reaches it in many ways',
    (step) => {
      const document = JsonValue.parse(nested(6));
      const path = jsonPathOf(`$${step.repeat(4)}`);
      const plain = jsonValuesAt(document.root, path);
      const packed = jsonValuesAt(JsonValue.unpacked(document.packedText()).root, path);
      expect(packed.length).toBe(plain.length);
      expect(new Set(packed).size).toBe(new Set(plain).size);
    },
  );
});
