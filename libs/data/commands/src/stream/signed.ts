import type { Uint64 } from '@kiwi/datatypes';

/**
 * Converts an unsigned integer to the signed one with the same 64 bits, as Redis does in replies.
 */
export function signed(value: Uint64): number | bigint {
  return typeof value === 'number' ? value : BigInt.asIntN(64, value);
}
