/** A binary format in which Redis can hold an array of floats. */
export interface FloatType {
  readonly name: string;
  /** The nearest number of this type. It is infinite if the value is out of range. */
  round(value: number): number;
  /** Whether Redis writes all digits of a whole number, and not the fewest that identify it. */
  readonly keepsWholeNumbers: boolean;
}

export const floatTypes = {
  fp16: { name: 'FP16', round: Math.f16round, keepsWholeNumbers: true },
  bf16: { name: 'BF16', round: rounding(8n, 133n, 3.3895313892515355e38), keepsWholeNumbers: true },
  fp32: { name: 'FP32', round: Math.fround, keepsWholeNumbers: false },
  fp64: { name: 'FP64', round: (value) => value, keepsWholeNumbers: false },
} as const satisfies Record<string, FloatType>;

/**
 * What Redis shows of a finite float of this type: the number with the fewest digits that is the
 * same float. Kiwi holds that number.
 */
export function shownFloat(float: number, type: FloatType): number {
  if (float === 0 || type.name === floatTypes.fp64.name) return float;
  if (type.keepsWholeNumbers && Number.isInteger(float)) return float;
  for (let digits = 1; ; digits++) {
    const candidate = Number(float.toPrecision(digits));
    if (type.round(candidate) === float) return candidate;
  }
}

/**
 * @param digits the binary digits of a float
 * @param smallestTwos the smallest float is one divided by this power of two
 */
function rounding(digits: bigint, smallestTwos: bigint, max: number): FloatType['round'] {
  const splitter = Number(1n << (53n - digits)) + 1;
  const smallest = 1 / Number(1n << smallestTwos);
  const normalMin = smallest * Number(1n << (digits - 1n));
  // Doubles of this size have the distance of the smallest floats.
  const offset = smallest * Number(3n << 51n);
  return (value) => {
    if (Math.abs(value) < normalMin) return value + offset - offset || 0 * value;
    // Veltkamp's splitting leaves the leading digits, rounded to the nearest.
    const scaled = value * splitter;
    const rounded = scaled - (scaled - value);
    return Math.abs(rounded) <= max ? rounded : Infinity;
  };
}
