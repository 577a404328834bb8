import { SeededRandom } from '@kiwi/kernel/testing';
import type { Plan } from './plan.ts';

/** A fault or a workload, of which each seed chooses a few. */
export interface Choice {
  readonly name: string;
  /** Whether a run with this plan can have it. By default, every run can. */
  suits?(plan: Plan): boolean;
  /** How much more often it is chosen than others. The default is 1. */
  readonly weight?: number;
  /** Whether every run that it suits has it. */
  readonly isMandatory?: boolean;
}

/**
 * A subset that suits the plan, of one of these sizes. Few kinds at once go deeper than all. A rank
 * depends only on the seed and the name, so a new kind changes only the seeds that choose it.
 */
export function choose<T extends Choice>(
  all: readonly T[],
  plan: Plan,
  random: SeededRandom,
  sizes: readonly number[],
): T[] {
  const size = random.pick(sizes);
  const salt = random.uint32();
  const rankOf = ({ name, weight = 1 }: T): number => {
    const mix = (seed: number, byte: number) => new SeededRandom(seed + byte).uint32();
    return new SeededRandom(Buffer.from(name).reduce(mix, salt)).exponential(1 / weight);
  };
  const suitable = suiting(all, plan);
  const optional = suitable
    .filter(({ isMandatory }) => isMandatory !== true)
    .map((one) => ({ one, rank: rankOf(one) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ one }) => one);
  return [...optional.slice(0, size), ...suitable.filter(({ isMandatory }) => isMandatory)];
}

/** Those with these names that suit the plan. @throws RangeError for an unknown name */
export function named<T extends Choice>(
  all: readonly T[],
  plan: Plan,
  names: readonly string[],
): T[] {
  const known = all.map(({ name }) => name);
  const unknown = names.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new RangeError(`"${unknown}" is none of: ${known.join(', ')}`);
  return suiting(all, plan).filter(({ name }) => names.includes(name));
}

function suiting<T extends Choice>(all: readonly T[], plan: Plan): T[] {
  return all.filter((one) => one.suits?.(plan) ?? true);
}
