// A sample is one step of the digest as a short text, which a backup keeps for its restore.
import { hash32 } from '@kiwi/datatypes';
import { digestStep, digestVersionAt } from './digest-step.ts';
import type { DigestCursor, DigestedState, DigestStep } from './digest-step.ts';

type Sample = readonly [version: number, from: DigestCursor, hash: number];

export function encodeSample(from: DigestCursor, { digests }: DigestStep): string {
  return JSON.stringify([digestVersionAt(from), from, hash32(digests.join())] satisfies Sample);
}

/** Returns null if this release computes that step in another way. */
export function matchesSample(state: DigestedState, sample: string): boolean | null {
  const [version, from] = JSON.parse(sample) as Sample;
  if (version !== digestVersionAt(from)) return null;
  return encodeSample(from, digestStep(state, from)) === sample;
}
