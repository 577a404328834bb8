import { stringBytesMax } from '@kiwi/datatypes';
import { MalformedPayload } from './malformed-payload.ts';

/** Decompresses LibLZF data: runs of literal bytes, and references to at most 8 KiB back. */
export function lzfDecompress(packed: Uint8Array, length: number): Buffer {
  // A reference of three bytes expands to at most 264. A greater length is wrong, so allocate
  // nothing for it.
  if (length > 264 * packed.length || length > stringBytesMax) {
    throw new MalformedPayload('a string is too long');
  }
  // From Node.js's pool, which is many times faster. Only a buffer that is filled is returned.
  const bytes = Buffer.allocUnsafe(length);
  let at = 0;
  let i = 0;
  const next = () => {
    if (i >= packed.length) throw new MalformedPayload('a packed string ends too early');
    return packed[i++] as number;
  };
  while (i < packed.length) {
    const control = next();
    if (control < 32) {
      const count = control + 1;
      if (i + count > packed.length || at + count > length) throw new MalformedPayload('a run');
      for (const end = i + count; i < end;) bytes[at++] = packed[i++] as number;
      continue;
    }
    let count = control >> 5;
    if (count === 7) count += next();
    count += 2;
    let from = at - ((control & 0x1f) << 8) - next() - 1;
    if (from < 0 || at + count > length) throw new MalformedPayload('a reference');
    // Copy byte by byte, because a reference may overlap its own output.
    for (; count > 0; count--) bytes[at++] = bytes[from++] as number;
  }
  if (at !== length) throw new MalformedPayload('a packed string is too short');
  return bytes;
}
