import * as fc from 'fast-check';
import { describe, expect, it } from '@jest/globals';
import { hash32 } from '@kiwi/datatypes';
import { keyHash, partSeed } from './key-hash.ts';

describe('keyHash', () => {
  it('equals hash32 for the seed of parts', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary-ascii' }), (key) => {
        expect(keyHash(key, partSeed) >>> 0).toBe(hash32(key));
      }),
    );
  });
});
