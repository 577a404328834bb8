import { writeText } from './byte-strings.ts';
import type { Latin1Buffer } from './byte-strings.ts';
import type { ElementSink } from './element-sink.ts';
import { longLength, packedLength } from './packed-elements.ts';
import type { Workspace } from './workspace.ts';

// These functions read and change elements in the format of `packElements` where they lie. An
// element is known by the offset of its length.

/** The start of the element's own bytes, after its length. */
export function startOf(bytes: Latin1Buffer, at: number): number {
  return (bytes[at] as number) < longLength ? at + 1 : at + 2;
}

/** The end of the element, which is the offset of the next one. */
export function endOf(bytes: Latin1Buffer, at: number): number {
  const first = bytes[at] as number;
  if (first < longLength) return at + 1 + first;
  return at + 2 + ((first & ~longLength) << 8) + (bytes[at + 1] as number);
}

/** The offset of the element that is `count` elements after the one at `from`. */
export function skipElements(bytes: Latin1Buffer, from: number, count: number): number {
  let at = from;
  for (let i = 0; i < count; i++) at = endOf(bytes, at);
  return at;
}

export function readElement(bytes: Latin1Buffer, at: number): string {
  return bytes.latin1Slice(startOf(bytes, at), endOf(bytes, at));
}

/** The element at an existing position. */
export function elementAtPosition({ bytes, from }: Workspace, position: number): string {
  return readElement(bytes, skipElements(bytes, from, position));
}

/** Writes an element with its length, and returns its end. There must be room for it. */
export function putElement(bytes: Latin1Buffer, at: number, element: string): number {
  const { length } = element;
  let start = at;
  if (length >= longLength) bytes[start++] = longLength | (length >> 8);
  bytes[start++] = length;
  writeText(bytes, start, element);
  return start + length;
}

/** Replaces a range, which may be empty, with an element. */
export function spliceElement(space: Workspace, start: number, end: number, element: string): void {
  const at = space.splice(start, end, packedLength(element));
  putElement(space.bytes, at, element);
}

/** Removes an element. The last one takes its position. */
export function replaceWithLast(space: Workspace, at: number): void {
  const { bytes, to } = space;
  const end = endOf(bytes, at);
  let last = at;
  for (let next = end; next < to; next = endOf(bytes, next)) last = next;
  if (to - last === end - at) space.move(last, at, end - at);
  else {
    const element = readElement(bytes, last);
    space.move(end, at + to - last, last - end);
    putElement(bytes, at, element);
  }
  space.finger = 0;
  space.splice(to - (end - at), to, 0);
}

/**
 * The offset of an element among distinct ones; -1 if it does not exist.
 *
 * @param hasValues whether each one is followed by another, which is not compared
 */
export function findElement(space: Workspace, element: string, hasValues: boolean): number {
  const { bytes, from, to, finger } = space;
  let at = findBetween(bytes, from + finger, to, element, hasValues);
  if (at < 0) at = findBetween(bytes, from, from + finger, element, hasValues);
  if (at >= 0) space.finger = at - from;
  return at;
}

function findBetween(
  bytes: Latin1Buffer,
  from: number,
  to: number,
  element: string,
  hasValues: boolean,
): number {
  const length = packedLength(element);
  const last = lastByteOf(element);
  for (let at = from; at < to;) {
    const end = endOf(bytes, at);
    if (end - at === length && bytes[end - 1] === last && bytesEndWith(bytes, end, element))
      return at;
    at = hasValues ? endOf(bytes, end) : end;
  }
  return -1;
}

/** An empty element ends with its length. */
function lastByteOf(element: string): number {
  return element.length === 0 ? 0 : element.charCodeAt(element.length - 1);
}

/** Whether a text precedes `end`. It compares backwards, because names often share a prefix. */
export function bytesEndWith(bytes: Latin1Buffer, end: number, text: string): boolean {
  let at = end;
  for (let i = text.length - 1; i >= 0; i--) if (bytes[--at] !== text.charCodeAt(i)) return false;
  return true;
}

/**
 * Gives `count` existing elements from the one at `from` on to a sink.
 *
 * @param skipped the number of elements to leave out between two
 */
export function writeElements(
  space: Workspace,
  from: number,
  count: number,
  sink: ElementSink,
  skipped = 0,
): void {
  const { bytes, view } = space;
  // One string with its slices is cheaper than a call into Node.js for each element.
  const text = sink.takesBytes
    ? null
    : bytes.latin1Slice(from, skipElements(bytes, from, count + (count - 1) * skipped));
  for (let i = 0, at = from; i < count; i++) {
    if (i > 0) at = skipElements(bytes, at, skipped);
    const start = startOf(bytes, at);
    at = endOf(bytes, at);
    if (text === null) sink.bytes(view, start, at);
    else sink.text(text.slice(start - from, at - from));
  }
}

/** Works like {@link writeElements}, from a position on. */
export function writeElementRange(
  space: Workspace,
  position: number,
  count: number,
  sink: ElementSink,
): void {
  writeElements(space, skipElements(space.bytes, space.from, position), count, sink);
}
