/** The time of `indexOf` can grow with the product of both lengths, so it gets only a prefix. */
const prefixBytes = 32;
const unitsPerCandidate = 30;

/** The position of a text in `bytes`, from `from` on; -1 without one. */
export function findPlain(
  bytes: Buffer,
  from: number,
  text: string,
  charge: (units: number) => void,
): number {
  if (text.length <= prefixBytes) return bytes.indexOf(text, from, 'latin1');
  const whole = Buffer.from(text, 'latin1');
  const prefix = whole.subarray(0, prefixBytes);
  const last = bytes.length - whole.length;
  for (let at = bytes.indexOf(prefix, from); at !== -1 && at <= last;) {
    charge(unitsPerCandidate + whole.length / 64);
    if (whole.compare(bytes, at, at + whole.length) === 0) return at;
    at = bytes.indexOf(prefix, at + 1);
  }
  return -1;
}
