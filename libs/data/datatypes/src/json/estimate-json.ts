import { containerBytes, bytesOf, stringItemBytes } from './item-tree.ts';
import { jsonDepthMax } from './json-limits.ts';
import { indexBytesOf } from './json-node.ts';
import { WholeFloat } from './json-number.ts';

const quote = 0x22;
const backslash = 0x5c;
const colon = 0x3a;
const comma = 0x2c;
const dot = 0x2e;
const openArray = 0x5b;
const closeArray = 0x5d;
const openObject = 0x7b;
const closeObject = 0x7d;
const blank = 0x20;
const zero = 0x30;
const nine = 0x39;
const letterU = 0x75;
const [shortBytes, longBytes, wholeFloatBytes] = [0, 0.5, new WholeFloat(0)].map(bytesOf) as [
  number,
  number,
  number,
];
/** An integer with up to this many characters takes no memory of its own. */
const shortLengthMax = 9;

/** The members so far of the open object at each depth. */
const members = new Uint32Array(jsonDepthMax + 1);

/** No text of this length makes a larger value. `[]` takes the most for its length. */
export function jsonBytesBound(textLength: number): number {
  return (textLength * containerBytes) / 2;
}

/**
 * Nearly the memory estimate of `parseJson(text)`, in one pass that allocates nothing. It is less
 * for some escapes and numbers, and it counts repeated names. It does not check the syntax. Limits
 * depend on this figure, so any change of it needs a new revision.
 *
 * @param bytesMax the pass ends when the result exceeds this
 */
export function estimateJson(text: string, bytesMax: number): number {
  let bytes = 0;
  let depth = 0;
  for (let at = 0; at < text.length && bytes <= bytesMax;) {
    const first = text.charCodeAt(at++);
    if (first === openArray || first === openObject) {
      // The parser ends here too.
      if (depth === jsonDepthMax) break;
      members[++depth] = 0;
      bytes += containerBytes;
    } else if (first === closeArray || first === closeObject) {
      if (--depth <= 0) break;
    } else if (first === colon) {
      const count = members[depth] as number;
      members[depth] = count + 1;
      bytes += indexBytesOf(count + 1) - indexBytesOf(count);
    } else if (first === quote) {
      let length = 0;
      for (; at < text.length && text.charCodeAt(at) !== quote; length++) {
        if (text.charCodeAt(at++) === backslash) at += text.charCodeAt(at) === letterU ? 5 : 1;
      }
      at++;
      bytes += stringItemBytes(length);
    } else if (first > blank && first !== comma) {
      const start = at - 1;
      while (at < text.length && !endsScalar(text.charCodeAt(at))) at++;
      bytes += scalarBytes(text, start, at);
    }
  }
  return bytes;
}

function endsScalar(byte: number): boolean {
  return byte <= blank || byte === comma || byte === closeArray || byte === closeObject;
}

function scalarBytes(text: string, start: number, end: number): number {
  if (text.charCodeAt(start) > nine) return shortBytes;
  const isWhole = text.charCodeAt(end - 2) === dot && text.charCodeAt(end - 1) === zero;
  if (isWhole && end - start < 2 * shortLengthMax) return wholeFloatBytes;
  if (end - start > shortLengthMax) return longBytes;
  for (let at = start + 1; at < end; at++) {
    const byte = text.charCodeAt(at);
    if (byte < zero || byte > nine) return longBytes;
  }
  return shortBytes;
}
