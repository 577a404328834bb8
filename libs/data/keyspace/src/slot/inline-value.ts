import { isPackedValue, unpackValue } from '@kiwi/datatypes';
import type { Latin1Buffer } from '../arena/latin1-buffer.ts';
import type { Value } from '../value.ts';
import { inlineTextMax, numberBytes, numberKind, packedKind, textKind } from './entry.ts';

/** Whether entries of this kind hold the value itself. Checkpoints and runs copy such bytes. */
export function isInline(kind: number): boolean {
  return kind === textKind || kind === numberKind || kind === packedKind;
}

/** The value in these bytes. A collection is a new object, whose changes go nowhere. */
export function readInline(kind: number, bytes: Latin1Buffer, from: number, to: number): Value {
  if (kind === textKind) return bytes.latin1Slice(from, to);
  return kind === numberKind ? bytes.readDoubleLE(from) : unpackValue(bytes, from, to);
}

/** Whether stored bytes are a value of this kind. */
export function isValidInline(
  kind: number,
  bytes: Latin1Buffer,
  from: number,
  to: number,
): boolean {
  if (kind === numberKind) return to - from === numberBytes;
  return to - from <= inlineTextMax && (kind === textKind || isPackedValue(bytes, from, to));
}
