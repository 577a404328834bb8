import { copyString, rangeOf } from '../string/byte-strings.ts';
import type { ByteRange, ByteString, Latin1Buffer } from '../string/byte-strings.ts';
import { registerCount } from './cardinality.ts';
import { mergeDense } from './counting.ts';
import { denseLength, headerBytes, isDenseHyperLogLog, markDense, markStale } from './header.ts';
import { murmurHash64 } from './murmur-hash.ts';
import {
  CorruptHyperLogLog,
  denseBytes,
  denseRegister,
  forEachDenseValue,
  forEachValueRun,
  runBytes,
  runLength,
  runValue,
  setDenseRegister,
  SparseRegisters,
} from './registers.ts';

/**
 * Redis's hll-sparse-max-bytes. A longer sparse form becomes dense. It is constant because all
 * nodes must agree.
 */
export const sparseBytesMax = 3000;

/** Bits of a hash that select a register. */
const indexBits = 14;

/** Where an element counts. One object is reused for all calls. */
interface ElementPlace {
  index: number;
  /** One more than the number of trailing zeros in the rest of the hash. */
  value: number;
}

const place: ElementPlace = { index: 0, value: 0 };

/** Zeros follow the runs, because a run that is cut reads the byte behind them. */
const spareBytes = 8;
const sharedSpace = Buffer.alloc(denseLength + spareBytes);
/** The registers of the counter that is becoming dense. */
const converted = new Uint8Array(denseBytes);

/** A copy of a HyperLogLog, with room to grow. */
export class HyperLogLog implements ByteRange {
  readonly bytes: Latin1Buffer;
  readonly from = 0;
  length: number;
  /** Whether {@link add} has raised a register. */
  hasChanged = false;

  constructor(source: ByteString, space = Buffer.alloc(sharedSpace.length)) {
    const room = Math.max(source.length, sparseBytesMax) + spareBytes;
    this.bytes = (room <= space.length ? space : Buffer.alloc(room)) as Latin1Buffer;
    this.length = source.length;
    copyString(source, 0, room, this.bytes, 0);
  }

  /** A copy that allocates no buffer, and is valid until the next call. */
  static temporary(source: ByteString): HyperLogLog {
    return new HyperLogLog(source, sharedSpace);
  }

  /** The counter as a string. */
  toString(): string {
    return this.bytes.latin1Slice(0, this.length);
  }

  get isDense(): boolean {
    return isDenseHyperLogLog(this);
  }

  /** Counts an element. */
  add(element: string): void {
    const { index, value } = placeOf(element);
    this.raise(index, value);
  }

  /** Raises the registers to those of another counter, in their order. */
  merge(other: ByteString): void {
    const { bytes, from, length } = rangeOf(other);
    const start = from + headerBytes;
    if (!isDenseHyperLogLog(other)) {
      forEachValueRun(bytes, start, from + length, (first, count, value) => {
        for (let index = first; index < first + count; index++) this.raise(index, value);
      });
    } else if (this.isDense) mergeDense(this, other);
    else forEachDenseValue(bytes, start, (index, value) => this.raise(index, value));
  }

  /** Makes the counter dense and empty. */
  clear(): void {
    this.bytes.fill(0, headerBytes);
    markDense(this);
    this.length = denseLength;
  }

  /** The values of all registers. */
  registers(): Uint8Array {
    const dense = new HyperLogLog(this);
    dense.makeDense();
    return new Uint8Array(registerCount).map((_, i) => denseRegister(dense.bytes, headerBytes, i));
  }

  /** Marks the cached cardinality as stale. */
  invalidate(): void {
    markStale(this);
  }

  /** Converts the counter to the dense form. */
  makeDense(): void {
    if (this.isDense) return;
    const { bytes } = this;
    const convert = (first: number, count: number, value: number) => {
      for (let i = first; i < first + count; i++) setDenseRegister(converted, 0, i, value);
    };
    converted.fill(0);
    forEachValueRun(bytes, headerBytes, this.length, convert, bytes.length);
    bytes.set(converted, headerBytes);
    markDense(this);
    this.length = denseLength;
  }

  private raise(index: number, value: number): void {
    if (!this.isDense) {
      const runs = new SparseRegisters(this.bytes, headerBytes, this.length);
      const outcome = runs.raise(index, value, sparseBytesMax);
      this.length = runs.end;
      if (outcome === 'corrupt') throw new CorruptHyperLogLog();
      if (outcome === 'changed') {
        this.hasChanged = true;
        this.invalidate();
      }
      if (outcome !== 'too large') return;
      this.makeDense();
    }
    if (raiseDense(this, index, value)) this.hasChanged = true;
  }
}

/** Returns whether the register was lower. */
function raiseDense({ bytes, from }: ByteRange, index: number, value: number): boolean {
  if (denseRegister(bytes, from + headerBytes, index) >= value) return false;
  setDenseRegister(bytes, from + headerBytes, index, value);
  return true;
}

/** Whether the elements from `first` on would change nothing in a dense HyperLogLog. */
export function holdsAll(counter: ByteString, elements: readonly string[], first: number): boolean {
  const { bytes, from } = rangeOf(counter);
  for (let i = first; i < elements.length; i++) {
    const { index, value } = placeOf(elements[i] as string);
    if (denseRegister(bytes, from + headerBytes, index) < value) return false;
  }
  return true;
}

/** Adds the elements from `first` on to a dense HyperLogLog where it lies. */
export function addToDense(counter: ByteRange, elements: readonly string[], first: number): void {
  for (let i = first; i < elements.length; i++) {
    const { index, value } = placeOf(elements[i] as string);
    if (raiseDense(counter, index, value)) markStale(counter);
  }
}

/**
 * The runs of the sparse form as PFDEBUG DECODE shows them: `z` for zeros, `Z` for zeros in two
 * bytes, `v` for a value with its count.
 */
export function describeSparse(counter: ByteString): string {
  const range = rangeOf(counter);
  const bytes = range.bytes.subarray(range.from, range.from + range.length);
  const runs: string[] = [];
  for (let at = headerBytes; at < bytes.length; at += runBytes(bytes[at] as number)) {
    const byte = bytes[at] as number;
    const length = runLength(bytes, at);
    if (runValue(byte) > 0) runs.push(`v:${runValue(byte)},${length}`);
    else runs.push(`${runBytes(byte) === 2 ? 'Z' : 'z'}:${length}`);
  }
  return runs.join(' ');
}

function placeOf(element: string): Readonly<ElementPlace> {
  const { lower, upper } = murmurHash64(element);
  place.index = lower & (registerCount - 1);
  // A one after the last bit ends the count.
  const end = (upper >>> indexBits) | (1 << (50 - 32));
  const rest = (lower >>> indexBits) | (upper << (32 - indexBits));
  place.value = rest !== 0 ? zerosAtEnd(rest) + 1 : zerosAtEnd(end) + 33;
  return place;
}

function zerosAtEnd(word: number): number {
  return 31 - Math.clz32(word & -word);
}
