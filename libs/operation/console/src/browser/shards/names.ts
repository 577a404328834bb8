import type { ConsoleResharding, ConsoleShard } from '../shards-data.ts';
import { capital, count, plural } from '../view/format.ts';
import { slotsIn } from './shard-facts.ts';

/** A longer list is only counted. */
const namedMax = 8;

/** `shard 3`, `shards 1, 4 and 7`, `shards 0 to 5`, `23 shards`. */
export function named(noun: string, numbers: Iterable<number>): string {
  const sorted = [...new Set(numbers)].sort((a, b) => a - b);
  const first = sorted[0] ?? 0;
  const last = sorted.at(-1) ?? 0;
  if (sorted.length === 1) return `${noun} ${first}`;
  if (sorted.length > 3 && last - first === sorted.length - 1) {
    return `${noun}s ${first} to ${last}`;
  }
  if (sorted.length > namedMax) return `${sorted.length} ${noun}s`;
  return `${noun}s ${sorted.slice(0, -1).join(', ')} and ${last}`;
}

/** The same with the verb that fits: `Shard 3 has`, `Shards 1 and 2 have`. */
export function subject(
  noun: string,
  numbers: readonly number[],
  one: string,
  several: string,
): string {
  return `${capital(named(noun, numbers))} ${new Set(numbers).size === 1 ? one : several}`;
}

/** `slots 0–4095`, `no slots`, `4,096 slots in 3 ranges`. */
export function slotsNamed(shard: ConsoleShard): string {
  const [range, ...others] = shard.slots;
  if (range === undefined) return 'no slots';
  if (others.length === 0) return `slots ${range.first}–${range.last}`;
  return `${count(slotsIn(shard))} slots in ${shard.slots.length} ranges`;
}

export const fromTo = ({ from, to }: Pick<ConsoleResharding, 'from' | 'to'>): string =>
  `from ${from} to ${plural(to, 'shard')}`;
