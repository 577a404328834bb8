/** Doubles from here on have no digits after the point, and `toFixed` writes an exponent. */
const plainMax = 1e21;

/**
 * A double with `digits` decimals, at most 50, as C's `%.<digits>f` prints it: rounded half to even
 * by its exact value. Prints `inf` and `nan` as C does.
 */
export function formatFixed(value: number, digits: number): string {
  if (Number.isNaN(value)) return 'nan';
  if (!Number.isFinite(value)) return value < 0 ? '-inf' : 'inf';
  if (Math.abs(value) >= plainMax)
    return BigInt(value) + (digits === 0 ? '' : `.${'0'.repeat(digits)}`);
  if (Object.is(value, -0)) return `-${(0).toFixed(digits)}`;
  const rounded = value.toFixed(digits);
  // A tie is an odd multiple of 2^-(digits + 1). JavaScript always rounds it up.
  const halves = value * 2 ** (digits + 1);
  if (!Number.isInteger(halves) || halves % 2 === 0) return rounded;
  const cut = value.toFixed(digits + 1).slice(0, digits === 0 ? -2 : -1);
  return Number(cut.slice(-1)) % 2 === 0 ? cut : rounded;
}
