/** V8 copies shorter slices of a string. Longer slices refer to it. */
const sharedLengthMin = 13;

/**
 * The same string in its own memory. A slice of another string would keep all of that string alive.
 */
export function unshared(part: string): string {
  return part.length < sharedLengthMin ? part : Buffer.from(part, 'latin1').toString('latin1');
}
