/** A buffer with the methods behind `toString` and `write`, which skip the choice of encoding. */
export type Latin1Buffer = Buffer & {
  latin1Slice(start: number, end: number): string;
  latin1Write(text: string, offset: number, length?: number): number;
};

/** Up to this length, a loop is faster than a call into Node.js. */
const loopBytes = 32;
/** The same for a loop over words. `copy` also makes a view for each call, which is garbage. */
const wordLoopBytes = 384;

/** Memory from {@link allocate} keeps a view of itself, which costs more to make than a copy. */
type Memory = Buffer & { words?: DataView };

/** Returns memory with any content. It is outside the pool, so it keeps nothing else alive. */
export function allocate(bytes: number): Latin1Buffer {
  return withWords(Buffer.allocUnsafeSlow(bytes));
}

/** Memory that two threads share, in the same form. */
export function bytesIn(shared: SharedArrayBuffer): Latin1Buffer {
  return withWords(Buffer.from(shared));
}

function withWords(memory: Memory): Latin1Buffer {
  memory.words = viewOf(memory);
  return memory as Latin1Buffer;
}

/** A view of any bytes. Those of a record or a room usually have one already. */
export function viewOf(bytes: Uint8Array & Pick<Memory, 'words'>): DataView {
  return bytes.words ?? new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
}

export const noBytes = allocate(0);

export function writeText(bytes: Latin1Buffer, at: number, text: string): void {
  const { length } = text;
  if (length > loopBytes) bytes.latin1Write(text, at, length);
  else for (let i = 0; i < length; i++) bytes[at + i] = text.charCodeAt(i);
}

export function copyBytes(source: Memory, from: number, to: number, target: Memory, at: number) {
  const { words } = source;
  const targetWords = target.words;
  if (words !== undefined && targetWords !== undefined && to - from <= wordLoopBytes) {
    for (; from + 8 <= to; from += 8, at += 8) {
      targetWords.setInt32(at, words.getInt32(from, true), true);
      targetWords.setInt32(at + 4, words.getInt32(from + 4, true), true);
    }
  }
  if (to - from > loopBytes) source.copy(target, at, from, to);
  else for (let i = from; i < to; i++) target[at++] = source[i] as number;
}

/** Compares two ranges bytewise, and returns a number with the sign of `a - b`. */
export function compareBytes(
  a: Buffer,
  aFrom: number,
  aTo: number,
  b: Buffer,
  bFrom: number,
  bTo: number,
): number {
  const length = Math.min(aTo - aFrom, bTo - bFrom);
  if (length > 4 * loopBytes) return a.compare(b, bFrom, bTo, aFrom, aTo);
  for (let i = 0; i < length; i++) {
    const difference = (a[aFrom + i] as number) - (b[bFrom + i] as number);
    if (difference !== 0) return difference;
  }
  return aTo - aFrom - (bTo - bFrom);
}

export function readInt32(bytes: Buffer, at: number): number {
  return (
    (bytes[at] as number) |
    ((bytes[at + 1] as number) << 8) |
    ((bytes[at + 2] as number) << 16) |
    ((bytes[at + 3] as number) << 24)
  );
}

export function writeInt32(bytes: Buffer, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >> 8;
  bytes[at + 2] = value >> 16;
  bytes[at + 3] = value >> 24;
}
