// eslint-disable-next-line no-restricted-imports -- hashing is neither I/O nor random
import { createHash, timingSafeEqual } from 'node:crypto';

/** SHA-256 in hexadecimal. Passwords are stored only in this form. */
export function hashPassword(password: string): string {
  return createHash('sha256').update(password, 'latin1').digest('hex');
}

export function isPasswordHash(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}

/** Compares in constant time. */
export function isSameHash(one: string, other: string): boolean {
  return timingSafeEqual(Buffer.from(one, 'latin1'), Buffer.from(other, 'latin1'));
}
