import { unshared } from './byte-strings.ts';

/** The largest number of elements, and of their total bytes, that can be packed. */
export const packedElementsMax = 128;
export const packedBytesMax = 8 * 1024;

/** From this length on, the length takes two bytes. The first one has the highest bit set. */
export const longLength = 0x80;
const oneCharacter = Array.from({ length: longLength }, (_, code) => String.fromCharCode(code));

/**
 * Joins elements into one string, each after its length. This takes a third of the memory of
 * separate strings. Accepts at most {@link packedElementsMax} elements with {@link packedBytesMax}
 * bytes.
 */
export function packElements(elements: readonly string[]): string {
  // `join` gives one flat string. Reading from a concatenated string takes longer, even after V8
  // has flattened it.
  const pieces: string[] = [];
  for (const element of elements) pieces.push(lengthText(element), element);
  return pieces.join('');
}

/** One element in packed form. */
export function packElement(element: string): string {
  return lengthText(element) + element;
}

/** What precedes an element in packed form. */
function lengthText({ length }: string): string {
  if (length < longLength) return oneCharacter[length] as string;
  return String.fromCharCode(longLength | (length >> 8), length & 0xff);
}

/** The length of the result of {@link packElement}. */
export function packedLength({ length }: string): number {
  return length < longLength ? length + 1 : length + 2;
}

/** The start of the element's characters, after its length. */
function startAt(text: string, at: number): number {
  return text.charCodeAt(at) < longLength ? at + 1 : at + 2;
}

/** The end of the element at `at`, which is the start of the next one. */
export function endAt(text: string, at: number): number {
  const first = text.charCodeAt(at);
  if (first < longLength) return at + 1 + first;
  return at + 2 + ((first & ~longLength) << 8) + text.charCodeAt(at + 1);
}

/** The element at `at`. Like everything read from `text`, it may share its memory. */
export function elementAt(text: string, at: number): string {
  return text.slice(startAt(text, at), endAt(text, at));
}

/** The offset of the element that is `number` elements after the one at `from`. */
export function placeOf(text: string, number: number, from = 0): number {
  let at = from;
  for (let i = 0; i < number; i++) at = endAt(text, at);
  return at;
}

/** Calls back for a range of elements. */
export function visitElements(
  text: string,
  from: number,
  to: number,
  visit: (element: string) => void,
): void {
  let at = placeOf(text, from);
  for (let i = from; i < to; i++) {
    const end = endAt(text, at);
    visit(text.slice(startAt(text, at), end));
    at = end;
  }
}

/** The indexes of elements equal to this one. */
export function numbersOf(text: string, element: string): number[] {
  const found: number[] = [];
  const { length } = element;
  let number = 0;
  for (let at = 0; at < text.length; number++) {
    const start = startAt(text, at);
    const end = endAt(text, at);
    if (end - start === length && endsWith(text, end, element)) found.push(number);
    at = end;
  }
  return found;
}

/**
 * Whether the characters before `end` equal an element. A loop, because a method call takes longer
 * for such short strings. It compares from the end, because neighbouring elements often share a
 * prefix.
 */
export function endsWith(text: string, end: number, element: string): boolean {
  let at = end;
  for (let i = element.length - 1; i >= 0; i--) {
    if (text.charCodeAt(--at) !== element.charCodeAt(i)) return false;
  }
  return true;
}

/**
 * Both texts in one piece of memory. Reading a character makes V8 flatten a concatenated string.
 */
export function joined(text: string, further: string): string {
  const both = text + further;
  both.charCodeAt(0);
  return both;
}

/** A slice in memory of its own, as from `unshared`, but faster for a short one. */
export function copied(text: string): string {
  return text.length > packedBytesMax ? unshared(text) : joined(text.charAt(0), text.slice(1));
}

/** Works like {@link joined} for slices of one text. The result does not keep that text alive. */
export function rejoined(before: string, after: string): string {
  return before === '' || after === '' ? copied(before + after) : joined(before, after);
}
