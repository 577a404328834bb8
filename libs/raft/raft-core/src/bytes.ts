/** `instanceof` alone would miss the arrays of another realm, such as a test's sandbox. */
export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || typeName(value) === 'Uint8Array';
}

/** A `Buffer` overrides `slice` with a method that does not copy. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return Uint8Array.prototype.slice.call(bytes);
}

/** The built-in type of a value, such as `String` or `GeneratorFunction`. */
export function typeName(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
