/** `instanceof` alone would miss the arrays of another realm, such as a test's sandbox. */
export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || typeName(value) === 'Uint8Array';
}

/**
 * The `slice` of a `Buffer` does not copy, and its pool makes a small copy much cheaper. A plain
 * array gets memory of its own, because its reader may use `new DataView(data.buffer)`.
 */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return Buffer.isBuffer(bytes) ? Buffer.from(bytes) : bytes.slice();
}

/** The built-in type of a value, such as `String` or `GeneratorFunction`. */
export function typeName(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}
