import { createHash } from 'node:crypto';
import { realClock } from '@kiwi/kernel';

/** Bytes to hash before other work gets a turn. */
const hashBytes = 256 * 1024;

/** Other work gets its turn in between. */
export async function digest(
  algorithm: 'sha256' | 'md5',
  bytes: Uint8Array,
  clock = realClock,
): Promise<Buffer> {
  const hash = createHash(algorithm);
  for (let at = 0; at < bytes.length; at += hashBytes) {
    hash.update(bytes.subarray(at, at + hashBytes));
    await new Promise<void>((resolve) => clock.atEndOfTurn(resolve));
  }
  return hash.digest();
}

/** Returns the digest in hexadecimal. */
export async function sha256(bytes: Uint8Array, clock = realClock): Promise<string> {
  return (await digest('sha256', bytes, clock)).toString('hex');
}
