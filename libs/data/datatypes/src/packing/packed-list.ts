import { unpackedLimits } from '../encoding/packing-limits.ts';
import { writeText } from '../string/byte-strings.ts';
import type { Latin1Buffer } from '../string/byte-strings.ts';
import { lengthText, packedLength } from '../string/packed-elements.ts';
import { packedKinds } from './packed-header.ts';
import { endInBytes, startAt } from './packed-value.ts';

// These functions change the ends of a packed list without unpacking it. They leave the same bytes
// as `packValue`, and handle only lists whose header is two bytes: the kind and the size.

const headerBytes = 2;
/** A larger size takes two bytes, and a list with fewer elements may need padding. */
const sizeMax = 127;
const sizeMin = 2;

/** The place of a packed value. */
export interface PackedPlace {
  readonly bytes: Latin1Buffer;
  readonly valueStart: number;
  /** The length of the value. */
  readonly room: number;
  /** Keeps as much of the value as fits. All three fields may change. */
  resize(room: number): void;
}

/** The size of a list that these functions handle; 0 for every other packed value. */
export function packedListSize({ bytes, valueStart }: PackedPlace): number {
  const size = bytes[valueStart + 1] as number;
  return bytes[valueStart] === packedKinds.list && size <= sizeMax ? size : 0;
}

export function canPushPacked(place: PackedPlace, element: string): boolean {
  const size = packedListSize(place);
  const textBytes = place.room - headerBytes + packedLength(element);
  return size > 0 && size < sizeMax && textBytes <= unpackedLimits.bytesMax;
}

export function canPopPacked(place: PackedPlace): boolean {
  return packedListSize(place) > sizeMin;
}

/** Requires {@link canPushPacked}. Returns the new size. */
export function pushPacked(place: PackedPlace, isFirst: boolean, element: string): number {
  const { room } = place;
  const added = packedLength(element);
  place.resize(room + added);
  const { bytes, valueStart } = place;
  const at = valueStart + (isFirst ? headerBytes : room);
  if (isFirst) shift(bytes, at, valueStart + room, at + added);
  writeText(bytes, at, lengthText(element));
  writeText(bytes, at + added - element.length, element);
  return (bytes[valueStart + 1] = packedListSize(place) + 1);
}

/** Requires {@link canPopPacked}. */
export function popPacked(place: PackedPlace, isFirst: boolean): string {
  const { bytes, valueStart, room } = place;
  const size = packedListSize(place);
  let at = valueStart + headerBytes;
  if (!isFirst) for (let i = 1; i < size; i++) at = endInBytes(bytes, at);
  const end = endInBytes(bytes, at);
  const element = bytes.latin1Slice(startAt(bytes, at), end);
  if (isFirst) shift(bytes, end, valueStart + room, at);
  bytes[valueStart + 1] = size - 1;
  place.resize(room - (end - at));
  return element;
}

/** It goes through a string, because `copyWithin` may move shared memory byte by byte. */
function shift(bytes: Latin1Buffer, from: number, end: number, to: number): void {
  bytes.latin1Write(bytes.latin1Slice(from, end), to);
}
