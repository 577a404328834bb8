import type { Latin1Buffer } from '@kiwi/datatypes';

export { copyBytes } from '@kiwi/resp-protocol';
export { viewOf } from '@kiwi/runs';

/** The type of all memory in the arena and in pages. */
export type { Latin1Buffer };

/** The bytes as a string. */
export function latin1Text({ buffer, byteOffset, byteLength }: Uint8Array): string {
  const bytes = Buffer.from(buffer, byteOffset, byteLength) as Latin1Buffer;
  return bytes.latin1Slice(0, byteLength);
}
