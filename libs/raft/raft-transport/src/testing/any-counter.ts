import { ageBoundaries } from '@kiwi/simulation';
import * as fc from 'fast-check';

/** An index, term or id: small, next to a boundary, of ten years of load, or up to 2^53 - 1. */
export const anyCounter: fc.Arbitrary<number> = fc.oneof(
  fc.nat({ max: 300 }),
  ...[...ageBoundaries, 1.6e13].map((age) => fc.integer({ min: age - 2, max: age + 2 })),
  fc.maxSafeNat(),
);
