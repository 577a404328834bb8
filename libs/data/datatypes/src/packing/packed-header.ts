import type { Latin1Buffer } from '../string/byte-strings.ts';

/** The lowest three bits of the first byte. Checkpoints store them, so never change one. */
export const packedKinds = {
  hash: 1,
  list: 2,
  set: 3,
  integers: 4,
  sortedSet: 5,
  json: 6,
} as const;
export const kindMask = 0b111;
/** This bit of the first byte says that the collection has its peak size, which is then omitted. */
const atPeakBit = 0b1000;
/** The bits from here on count the bytes of padding at the end. */
const paddingShift = 4;

export const packedValueBytesMin = 4;
export const packedValueBytesMax = 16 * 1024;
/** A number has seven bits per byte, the lowest first. The highest bit says that more follow. */
const continues = 0x80;
const numberBytesMax = 5;

/**
 * What precedes the text of a packed value: the first byte, and then these numbers.
 *
 * | Kind             | Numbers                                              |
 * | ---------------- | ---------------------------------------------------- |
 * | JSON             | none                                                 |
 * | list             | size                                                 |
 * | hash, sorted set | size, elementBytes, entries unless at the peak       |
 * | set, integers    | the same, and then integerEntries unless at the peak |
 *
 * At the peak, the size is the `integerEntries` of integers and the `entries` of the other kinds,
 * and the other of the two is 0.
 */
export class PackedHeader {
  kind = 0;
  size = 0;
  /** The peaks; see `SizePeaks` and `SetPeaks`. */
  elementBytes = 0;
  entries = 0;
  integerEntries = 0;
  /** Where the text is, after `read`. */
  textFrom = 0;
  textTo = 0;

  set(kind: number, size: number, elementBytes: number, entries: number, integerEntries: number) {
    this.kind = kind;
    this.size = size;
    this.elementBytes = elementBytes;
    this.entries = entries;
    this.integerEntries = integerEntries;
    return this;
  }

  /** The length of a packed value with this header and a text of this length. */
  lengthWith(textBytes: number): number {
    return Math.max(packedValueBytesMin, this.length + textBytes);
  }

  /** Writes the header and the padding for a text of this length. Returns the place of the text. */
  write(bytes: Latin1Buffer, at: number, textBytes: number): number {
    const { kind, isAtPeak } = this;
    let end = at + 1;
    if (kind !== packedKinds.json) end = writeNumber(bytes, end, this.size);
    if (hasPeaks(kind)) {
      end = writeNumber(bytes, end, this.elementBytes);
      if (!isAtPeak) end = writeNumber(bytes, end, this.entries);
      if (!isAtPeak && isSet(kind)) end = writeNumber(bytes, end, this.integerEntries);
    }
    const padding = Math.max(0, at + packedValueBytesMin - end - textBytes);
    for (let i = 0; i < padding; i++) bytes[end + textBytes + i] = 0;
    bytes[at] = kind | (isAtPeak ? atPeakBit : 0) | (padding << paddingShift);
    return end;
  }

  /** Damaged bytes give wrong figures, but never an error. */
  read(bytes: Latin1Buffer, from: number, to: number): this {
    const first = bytes[from] as number;
    const kind = first & kindMask;
    this.textFrom = from + 1;
    this.textTo = to - (first >> paddingShift);
    const size = kind === packedKinds.json ? 0 : this.readNumber(bytes);
    if (!hasPeaks(kind)) return this.set(kind, size, 0, 0, 0);
    const elementBytes = this.readNumber(bytes);
    if ((first & atPeakBit) === 0) {
      const entries = this.readNumber(bytes);
      return this.set(kind, size, elementBytes, entries, isSet(kind) ? this.readNumber(bytes) : 0);
    }
    const integers = kind === packedKinds.integers ? size : 0;
    return this.set(kind, size, elementBytes, size - integers, integers);
  }

  get length(): number {
    const { kind } = this;
    if (kind === packedKinds.json) return 1;
    const length = 1 + numberBytes(this.size);
    if (!hasPeaks(kind)) return length;
    const atPeak = length + numberBytes(this.elementBytes);
    if (this.isAtPeak) return atPeak;
    return (
      atPeak + numberBytes(this.entries) + (isSet(kind) ? numberBytes(this.integerEntries) : 0)
    );
  }

  private get isAtPeak(): boolean {
    const { kind, size } = this;
    const integers = kind === packedKinds.integers ? size : 0;
    return hasPeaks(kind) && this.integerEntries === integers && this.entries === size - integers;
  }

  private readNumber(bytes: Latin1Buffer): number {
    let byte = bytes[this.textFrom++] ?? 0;
    let value = byte % continues;
    for (let i = 1, unit = continues; byte >= continues && i < numberBytesMax; i++) {
      byte = bytes[this.textFrom++] ?? 0;
      value += (byte % continues) * unit;
      unit *= continues;
    }
    return value;
  }
}

function hasPeaks(kind: number): boolean {
  return kind !== packedKinds.list && kind !== packedKinds.json;
}

function isSet(kind: number): boolean {
  return kind === packedKinds.set || kind === packedKinds.integers;
}

function numberBytes(value: number): number {
  let bytes = 1;
  for (let limit = continues; value >= limit; limit *= continues) bytes++;
  return bytes;
}

function writeNumber(bytes: Latin1Buffer, from: number, value: number): number {
  let at = from;
  let rest = value;
  for (; rest >= continues; rest = Math.floor(rest / continues)) {
    bytes[at++] = continues + (rest % continues);
  }
  bytes[at] = rest;
  return at + 1;
}
