/**
 * Numbers as one string of their binary forms, which takes a third of the memory of an array of
 * them, or a sixth if single precision holds them all. Only memory has this form.
 */

/** The most numbers in one string. */
const countMax = 64;
const doubles = new Float64Array(countMax);
const singles = new Float32Array(doubles.buffer);
const bytes = Buffer.from(doubles.buffer);

/** Null unless all items are numbers, and so many have a fraction that packing saves memory. */
export function packFloats(items: readonly unknown[]): string | null {
  if (items.length > countMax) return null;
  let fractions = 0;
  let areSingles = true;
  for (const item of items) {
    if (typeof item !== 'number') return null;
    if (!Number.isInteger(item)) fractions++;
    areSingles &&= Math.fround(item) === item;
  }
  if (fractions < countMax / 4) return null;
  const floats = areSingles ? singles : doubles;
  floats.set(items as readonly number[]);
  return bytes.toString('latin1', 0, items.length * floats.BYTES_PER_ELEMENT);
}

export function unpackFloats(packed: string, count: number): number[] {
  bytes.write(packed, 'latin1');
  const floats = packed.length === 4 * count ? singles : doubles;
  const numbers = new Array<number>(count);
  for (let at = 0; at < count; at++) numbers[at] = floats[at] as number;
  return numbers;
}

export function floatAt(packed: string, count: number, position: number): number {
  const size = packed.length / count;
  for (let at = 0; at < size; at++) bytes[at] = packed.charCodeAt(size * position + at);
  return (size === 4 ? singles : doubles)[0] as number;
}
