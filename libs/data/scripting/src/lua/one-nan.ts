/**
 * WebAssembly and JavaScript leave the sign and the payload of a NaN to the processor. So this NaN
 * replaces every other one where the bits would show. It has neither a sign nor a payload.
 *
 * @param size 4 for a float, 8 for a double
 * @returns its bytes in little-endian order
 */
export function oneNan(size: number): Buffer {
  return Buffer.from(size === 4 ? '0000c07f' : '000000000000f87f', 'hex');
}
