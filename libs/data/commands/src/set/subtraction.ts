import { distinct } from '../limits/sources.ts';
import type { Source } from '../limits/sources.ts';

/** A set or a sorted set. It lists its members by position. */
interface Members {
  positionOf(member: string): number | undefined;
  forEach(visit: (member: string) => void): void;
}

/** A source is small if the first one takes this many times its memory. */
const smallShare = 4;
/** So few small sources are searched like the others, which lets a count with LIMIT end early. */
const searchedSourcesMax = 8;

/** The first half of a difference. */
interface Subtraction<Value> {
  /** Whether a subtracted source has the member at this position of the first one. */
  isRemoved(position: number): boolean;
  /** The sources in which the caller must look up the other members. */
  readonly rest: Source<Value>[];
}

/**
 * Subtracts the small sources from the first one, because looking up each member in each of them
 * would take members × sources. It needs a bit for each member. Which sources are small depends on
 * the node, and does not affect the difference.
 */
export function subtractSmall<Value extends Members | undefined>(
  first: Source<Value>,
  others: readonly Source<Value>[],
): Subtraction<Value> {
  const filled = distinct(others).filter(({ size }) => size > 0);
  const isSmall = ({ bytes }: Source<Value>) => bytes * smallShare < first.bytes;
  const small = filled.filter(isSmall);
  if (small.length <= searchedSourcesMax) return { isRemoved: () => false, rest: filled };
  const members = first.value();
  const bits = new Uint8Array(Math.ceil(first.size / 8));
  for (const source of small) {
    source.value()?.forEach((member) => {
      const position = members?.positionOf(member);
      if (position !== undefined) (bits[position >>> 3] as number) |= 1 << (position & 7);
    });
  }
  return {
    isRemoved: (position) => ((bits[position >>> 3] as number) & (1 << (position & 7))) !== 0,
    rest: filled.filter((source) => !isSmall(source)),
  };
}
