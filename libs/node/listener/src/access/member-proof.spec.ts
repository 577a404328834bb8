import { expect, it } from '@jest/globals';
import { isMemberProof, memberProof } from './cluster-secrets.ts';

const secret = 'a secret of the cluster';
const nowMs = 1_800_000_000_000;

it('a node that knows a secret of the cluster is recognised, also while secrets are replaced', () => {
  const proof = memberProof([secret], nowMs) ?? undefined;
  expect(proof).not.toContain(secret);
  expect(isMemberProof(proof, [secret], nowMs + 1_000)).toBe(true);
  expect(isMemberProof(proof, ['the next secret', secret], nowMs - 1_000)).toBe(true);
});

it('strangers, old proofs and nonsense are refused', () => {
  const proof = memberProof([secret], nowMs) ?? '';
  expect(isMemberProof(proof, ['another secret'], nowMs)).toBe(false);
  expect(isMemberProof(proof, [], nowMs)).toBe(false);
  expect(isMemberProof(proof, [secret], nowMs + 3_600_000)).toBe(false);
  expect(isMemberProof(proof.replace(/^\d+/, String(nowMs + 1)), [secret], nowMs)).toBe(false);
  for (const text of [undefined, '', 'x', `${nowMs} ${'0'.repeat(64)}`]) {
    expect(isMemberProof(text, [secret], nowMs)).toBe(false);
  }
});

it('without a secret there is no proof', () => {
  expect(memberProof([], nowMs)).toBeNull();
});
