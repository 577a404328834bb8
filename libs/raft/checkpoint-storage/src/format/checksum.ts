import { crc32 } from 'node:zlib';

/**
 * CRC-32 as in zlib, continued from the checksum of the preceding bytes (0 at the start). Empty
 * input must not reach Node.js's own function: for some empty arrays it returns 0 regardless of
 * `before` (seen in 20.20.2).
 */
export function checksum(bytes: Uint8Array, before = 0): number {
  return bytes.length === 0 ? before : crc32(bytes, before);
}
