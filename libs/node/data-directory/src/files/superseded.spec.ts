import { createHash, randomUUID } from 'node:crypto';
import { expect, it } from '@jest/globals';
import { isSuccessor, successorId } from './superseded.ts';

const next = (id: string) => successorId(id, randomUUID());

/** Release 1.3 makes an id like this, and recognizes a successor by making its id again. */
function successorIdOfRelease13(oldId: string, randomId: string): string {
  const digest = createHash('sha256').update(oldId).digest('hex');
  return `${digest.slice(0, 8)}-${digest.slice(8, 12)}-${digest.slice(12, 16)}${randomId.slice(18)}`;
}

it('knows the last eight predecessors, and none of them supersedes a later one', () => {
  const ids: string[] = [randomUUID()];
  while (ids.length < 10) ids.unshift(next(ids[0] as string));
  const [newest = '', ...earlier] = ids;
  expect(earlier.filter((id) => isSuccessor(newest, id))).toEqual(earlier.slice(0, 8));
  expect(ids.filter((id) => isSuccessor(id, newest))).toEqual([]);
});

it('supersedes neither another successor of its predecessor nor a node without an id', () => {
  const first = randomUUID();
  expect(isSuccessor(next(next(first)), next(first))).toBe(false);
  expect(isSuccessor(next(''), '')).toBe(false);
});

it('continues a failover of release 1.3, and is recognized by that release', () => {
  const first = randomUUID();
  const second = successorIdOfRelease13(first, randomUUID());
  const third = next(second);
  expect([isSuccessor(second, first), isSuccessor(third, first)]).toEqual([true, true]);
  expect(successorIdOfRelease13(second, third)).toBe(third);
});

it('reads the id that release 1.4 has stored after two failovers', () => {
  const first = '92a45c06-fc0f-4ec3-af13-6422d5a2b98c';
  const second = 'c581ced3-34e3-ed10-a1d4-d5d942cf0d99.92a45c06-fc0f-4ec3';
  const third = '552c2309-7713-ff95-93f2-3b2c391afbcb.c581ced3-34e3-ed10.92a45c06-fc0f-4ec3';
  expect([isSuccessor(third, second), isSuccessor(third, first)]).toEqual([true, true]);
});
