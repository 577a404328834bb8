import { describe, expect, it } from '@jest/globals';
import { encodeJsonInPieces } from './json-in-pieces.ts';

describe('encodeJsonInPieces', () => {
  it('gives the bytes of JSON.stringify', () => {
    const fields = { format: 6, none: [], scripts: [['\0"ÿ', 'loaded'], [null]], one: { a: [1] } };
    expect(encodeJsonInPieces(fields)).toEqual(Buffer.from(JSON.stringify(fields)));
  });
});
