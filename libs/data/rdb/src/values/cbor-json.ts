import { messageOf } from '@kiwi/kernel';
import { Tokenizer, Type } from 'cborg';
import type { Token } from 'cborg';
import {
  escapeJsonString,
  floatTypes,
  formatJsonNumber,
  jsonDepthMax,
  jsonFloat,
  shownFloat,
} from '@kiwi/datatypes';
import type { FloatType, TextBuilder } from '@kiwi/datatypes';
import { MalformedPayload } from '../primitives/rdb-reader.ts';

/** The elements of a typed array: the size of one, and its JSON. */
type Elements = readonly [size: number, textAt: (bytes: Buffer, at: number) => string];

/** The little-endian typed arrays of RFC 8746 by their tags, and Redis's own tag for BF16. */
const typedArrays = new Map<number, Elements>([
  [64, [1, (bytes, at) => String(bytes.readUInt8(at))]],
  [69, [2, (bytes, at) => String(bytes.readUInt16LE(at))]],
  [70, [4, (bytes, at) => String(bytes.readUInt32LE(at))]],
  [71, [8, (bytes, at) => String(bytes.readBigUInt64LE(at))]],
  [72, [1, (bytes, at) => String(bytes.readInt8(at))]],
  [77, [2, (bytes, at) => String(bytes.readInt16LE(at))]],
  [78, [4, (bytes, at) => String(bytes.readInt32LE(at))]],
  [79, [8, (bytes, at) => String(bytes.readBigInt64LE(at))]],
  [84, [2, (bytes, at) => floatText(halfFloat(bytes.readUInt16LE(at)), floatTypes.fp16)]],
  [85, [4, (bytes, at) => floatText(bytes.readFloatLE(at), floatTypes.fp32)]],
  [86, [8, (bytes, at) => floatText(bytes.readDoubleLE(at), floatTypes.fp64)]],
  [0x10000, [2, (bytes, at) => floatText(brainFloat(bytes.readUInt16LE(at)), floatTypes.bf16)]],
]);

const options = {
  allowBigInt: true,
  allowIndefinite: false,
  allowUndefined: false,
  rejectInvalidUtf8: true,
  retainStringBytes: true,
};
const scratch = new DataView(new ArrayBuffer(4));

/**
 * Writes the JSON that Redis shows for a document in CBOR (RFC 8949). It goes token by token and
 * builds no values, so a wrong length takes no memory. Throws a `MalformedPayload`.
 */
export function writeCborAsJson(cbor: Buffer, text: TextBuilder): void {
  const tokens = new Tokenizer(cbor, options);
  writeValue(tokens, text, 0);
  if (!tokens.done()) throw new MalformedPayload('bytes follow a JSON value');
}

function writeValue(tokens: Tokenizer, text: TextBuilder, depth: number): void {
  const token = next(tokens);
  const { type } = token;
  if (type === Type.string) return writeString(token, text);
  if (type === Type.float) return text.add(floatText(token.value as number, floatTypes.fp64));
  if (type === Type.bytes) throw new MalformedPayload('a JSON value has raw bytes');
  if (type !== Type.array && type !== Type.map && type !== Type.tag) {
    return text.add(String(token.value));
  }
  if (depth === jsonDepthMax) throw new MalformedPayload('a JSON value is nested too deeply');
  if (type === Type.tag) return writeTypedArray(token.value as number, next(tokens), text);
  const isObject = type === Type.map;
  text.add(isObject ? '{' : '[');
  for (let i = 0; i < (token.value as number); i++) {
    if (i > 0) text.add(',');
    if (isObject) {
      writeString(next(tokens), text);
      text.add(':');
    }
    writeValue(tokens, text, depth + 1);
  }
  text.add(isObject ? '}' : ']');
}

function writeString({ type, byteValue }: Token, text: TextBuilder): void {
  if (type !== Type.string) throw new MalformedPayload('the name of a member is not a string');
  // The library has one token for all empty strings, which has no bytes.
  const bytes = byteValue === undefined ? '' : bufferOf(byteValue).toString('latin1');
  for (const piece of ['"', escapeJsonString(bytes), '"']) text.add(piece);
}

function writeTypedArray(tag: number, content: Token, text: TextBuilder): void {
  const elements = typedArrays.get(tag);
  if (elements === undefined) throw new MalformedPayload(`a JSON value has the unknown tag ${tag}`);
  const [size, textAt] = elements;
  const bytes = content.type === Type.bytes ? bufferOf(content.value as Uint8Array) : null;
  if (bytes === null || bytes.length % size !== 0) {
    throw new MalformedPayload('an array of numbers in a JSON value is damaged');
  }
  text.add('[');
  for (let at = 0; at < bytes.length; at += size) text.add((at > 0 ? ',' : '') + textAt(bytes, at));
  text.add(']');
}

function next(tokens: Tokenizer): Token {
  try {
    return tokens.next();
  } catch (error) {
    throw new MalformedPayload(messageOf(error));
  }
}

function bufferOf({ buffer, byteOffset, length }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, length);
}

/** JSON has no infinities, so Redis shows them as null. */
function floatText(float: number, type: FloatType): string {
  return Number.isFinite(float) ? formatJsonNumber(jsonFloat(shownFloat(float, type))) : 'null';
}

function halfFloat(bits: number): number {
  scratch.setUint16(0, bits);
  return scratch.getFloat16(0);
}

/** The upper half of a float of 32 bits. */
function brainFloat(bits: number): number {
  scratch.setUint32(0, bits << 16);
  return scratch.getFloat32(0);
}
