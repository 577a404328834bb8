import { MalformedPayload } from '../primitives/malformed-payload.ts';
import { RdbReader } from '../primitives/rdb-reader.ts';

const endMark = 0xff;
/** Marks a length that takes four bytes. */
const longLength = 0xfe;

/**
 * The alternating fields and values of a zipmap, Redis's encoding for small hashes before 2.6, as
 * byte strings. Throws `MalformedPayload` unless all bytes are valid.
 */
export function readZipmap(bytes: string): string[] {
  const reader = new RdbReader(Buffer.from(bytes, 'latin1'));
  // Skip the number of fields. It is invalid once there were too many for a byte.
  reader.byte();
  const items: string[] = [];
  for (;;) {
    const first = reader.byte();
    if (first === endMark) break;
    items.push(reader.bytes(lengthOf(reader, first)));
    const valueLength = lengthOf(reader, reader.byte());
    const unused = reader.byte();
    items.push(reader.bytes(valueLength));
    reader.bytes(unused);
  }
  if (reader.remaining > 0) throw new MalformedPayload('a zipmap that goes on behind its end');
  return items;
}

function lengthOf(reader: RdbReader, first: number): number {
  if (first === endMark) throw new MalformedPayload('a zipmap that ends within a field');
  return first === longLength ? reader.uint32() : first;
}
