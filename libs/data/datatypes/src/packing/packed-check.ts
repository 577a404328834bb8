import { isPackedJson } from '../json/packed/packed-json.ts';
import { integersMax } from '../set/integer-text.ts';
import { areIntegers } from '../set/set-peaks.ts';
import { isPackedText } from '../sorted-set/packed-text.ts';
import type { Latin1Buffer } from '../string/latin1-buffer.ts';
import { endAt, packedElementsMax } from '../string/packed-elements.ts';
import { PackedHeader, packedKinds, packedValueBytesMax } from './packed-header.ts';

const integerBytesMax = 8;
const header = new PackedHeader();

/**
 * Whether a range of bytes has the structure of a packed value, so that `unpackValue` and the
 * methods of its result are safe. It takes one step per element. It does not replace a checksum:
 * changed or repeated elements pass.
 */
export function isPackedValue(bytes: Latin1Buffer, from: number, to: number): boolean {
  if (from < 0 || to > bytes.length || to <= from || to - from > packedValueBytesMax) return false;
  const { kind, size, entries, integerEntries, textFrom, textTo } = header.read(bytes, from, to);
  if (textTo <= textFrom || header.lengthWith(textTo - textFrom) !== to - from) return false;
  const text = bytes.latin1Slice(textFrom, textTo);
  if (kind === packedKinds.json) return isPackedJson(text);
  if (size === 0 || size > (kind === packedKinds.integers ? integersMax : packedElementsMax)) {
    return false;
  }
  if (kind === packedKinds.list) return hasElements(text, size);
  if (Math.max(entries, integerEntries) < size) return false;
  switch (kind) {
    case packedKinds.hash:
      return hasElements(text, 2 * size);
    case packedKinds.set:
      return !areIntegers(header) && hasElements(text, size);
    case packedKinds.integers:
      return text.length % size === 0 && text.length <= size * integerBytesMax;
    case packedKinds.sortedSet:
      return isPackedText(text, size);
    default:
      return false;
  }
}

function hasElements(text: string, count: number): boolean {
  let at = 0;
  let found = 0;
  for (; at < text.length; found++) at = endAt(text, at);
  return at === text.length && found === count;
}
