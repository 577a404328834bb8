// oxlint-disable-next-line no-restricted-imports -- a hash is a pure function
import { hash } from 'node:crypto';

/** SHA-1 of a byte string, in hexadecimal. Scripts are named by it. */
export function sha1(text: string): string {
  return hash('sha1', Buffer.from(text, 'latin1'));
}
