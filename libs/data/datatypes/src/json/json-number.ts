/** A float without a fraction, such as `1.0`. As a plain number it would be an integer. */
export class WholeFloat {
  readonly value: number;

  constructor(value: number) {
    this.value = value;
  }
}

/**
 * A number of a document. Integers are safe integers, or bigints from -2^63 to 2^64 - 1 beyond
 * those. All other forms are finite floats.
 */
export type JsonNumber = number | bigint | WholeFloat;

/** Floats in this range are written without an exponent. */
const plainMin = 1e-5;
const plainEnd = 1e16;

export function jsonFloat(value: number): JsonNumber {
  return Number.isSafeInteger(value) ? new WholeFloat(value) : value;
}

export function isJsonNumber(node: unknown): node is JsonNumber {
  return typeof node === 'number' || typeof node === 'bigint' || node instanceof WholeFloat;
}

export function isJsonInteger(node: unknown): boolean {
  return Number.isSafeInteger(node) || typeof node === 'bigint';
}

/** The exact value, for comparisons and arithmetic. */
export function numericValue(node: JsonNumber): number | bigint {
  return node instanceof WholeFloat ? node.value : node;
}

/** A float gets the fewest digits that read back the same: `1.0`, `0.25`, `1e16`, `1.5e-7`. */
export function formatJsonNumber(node: JsonNumber): string {
  if (isJsonInteger(node)) return String(numericValue(node));
  const value = Number(numericValue(node));
  if (value === 0) return Object.is(value, -0) ? '-0.0' : '0.0';
  const magnitude = Math.abs(value);
  if (magnitude < plainMin || magnitude >= plainEnd) return value.toExponential().replace('+', '');
  return Number.isInteger(value) ? `${value}.0` : String(value);
}
