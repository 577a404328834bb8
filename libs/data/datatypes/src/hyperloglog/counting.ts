import { rangeOf } from '../string/byte-strings.ts';
import type { ByteString } from '../string/byte-strings.ts';
import { estimateCardinality, registerCount } from './cardinality.ts';
import { headerBytes, isDenseHyperLogLog } from './header.ts';
import { denseGroup, forEachValueRun, groupCount, largerOfEach } from './registers.ts';

const valueCount = 64;
/**
 * How many registers have each value. Each register of a group has a histogram of its own, because
 * increments of the same number wait for each other.
 */
const histograms = new Int32Array(4 * valueCount);

function tally(at: number, count: number): void {
  histograms[at] = (histograms[at] as number) + count;
}

function tallyGroup(group: number): void {
  tally(group & 0xff, 1);
  tally(valueCount + ((group >> 8) & 0xff), 1);
  tally(2 * valueCount + ((group >> 16) & 0xff), 1);
  tally(3 * valueCount + (group >> 24), 1);
}

function estimate(): number {
  for (let at = valueCount; at < histograms.length; at++) {
    tally(at % valueCount, histograms[at] as number);
  }
  return estimateCardinality(histograms);
}

/** The estimated cardinality of a HyperLogLog. */
export function cardinalityOf(counter: ByteString): number {
  const { bytes, from, length } = rangeOf(counter);
  const start = from + headerBytes;
  histograms.fill(0);
  if (isDenseHyperLogLog(counter)) {
    for (let i = 0; i < groupCount; i++) tallyGroup(denseGroup(bytes, start, i));
  } else {
    tally(0, registerCount);
    forEachValueRun(bytes, start, from + length, (_first, count, value) => {
      tally(value, count);
      tally(0, -count);
    });
  }
  return estimate();
}

/** The largest value of each register among some HyperLogLogs. */
export class RegisterUnion {
  readonly values = new Uint8Array(registerCount);
  readonly #groups = new DataView(this.values.buffer);

  clear(): void {
    this.values.fill(0);
  }

  add(counter: ByteString): this {
    const { bytes, from, length } = rangeOf(counter);
    const start = from + headerBytes;
    if (isDenseHyperLogLog(counter)) {
      for (let i = 0; i < groupCount; i++) {
        this.#groups.setInt32(
          4 * i,
          largerOfEach(this.group(i), denseGroup(bytes, start, i)),
          true,
        );
      }
    } else {
      const { values } = this;
      forEachValueRun(bytes, start, from + length, (first, count, value) => {
        for (let i = first; i < first + count; i++)
          values[i] = Math.max(values[i] as number, value);
      });
    }
    return this;
  }

  /** Four registers, as `denseGroup` gives them. */
  group(number: number): number {
    return this.#groups.getInt32(4 * number, true);
  }

  cardinality(): number {
    histograms.fill(0);
    for (let i = 0; i < groupCount; i++) tallyGroup(this.group(i));
    return estimate();
  }
}
