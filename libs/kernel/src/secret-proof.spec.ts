import { expect, it } from '@jest/globals';
import { proofOf, provenSecret } from './secret-proof.ts';

it('a proof is the HMAC-SHA-256 that every release computes', () => {
  expect(proofOf('the secret', 'a statement').toString('hex')).toBe(
    'b755f1e62e8232b4a6f4c6f25a42b4aee0671010e0165e3e80ca9157d6924455',
  );
});

it('finds the secret that two sides have in common', () => {
  const proofs = ['next', 'common'].map((secret) => proofOf(secret, 'hello'));
  expect(provenSecret(['former', 'common'], 'hello', proofs)).toBe('common');
});

it('refuses another secret, another statement, a part of a proof and no proof', () => {
  const proof = proofOf('secret', 'hello');
  expect(provenSecret(['other'], 'hello', [proof])).toBeNull();
  expect(provenSecret(['secret'], 'goodbye', [proof])).toBeNull();
  expect(provenSecret(['secret'], 'hello', [proof.subarray(0, 31), Buffer.alloc(0)])).toBeNull();
  expect(provenSecret(['secret'], 'hello', [])).toBeNull();
  expect(provenSecret([], 'hello', [proof])).toBeNull();
});
