import { NameMap } from '@kiwi/datatypes';
import type { Aggregate, AlgebraRequest, WeightedInput } from './algebra-arguments.ts';

/**
 * Replaces NaN by 0. NaN results from adding infinities of both signs, or from multiplying one by
 * 0.
 */
function numberOr0(score: number): number {
  return Number.isNaN(score) ? 0 : score;
}

function aggregated(aggregate: Aggregate, a: number, b: number): number {
  switch (aggregate) {
    case 'sum':
    case 'count':
      return numberOr0(a + b);
    case 'min':
      return b < a ? b : a;
    case 'max':
      return b > a ? b : a;
  }
}

/** With COUNT, a member counts as one in each input, whatever its score. */
function weigh(aggregate: Aggregate, weight: number, score: number): number {
  return aggregate === 'count' ? weight : weight * score;
}

/**
 * Sorts by size, the smallest first. The sort is stable, because sums of doubles depend on the
 * order.
 */
function bySize(inputs: readonly WeightedInput[]): WeightedInput[] {
  return [...inputs].sort((a, b) => a.input.size - b.input.size);
}

/** Receives an element of the result. */
export type Emit = (member: string, score: number) => void;

/** The members of any input. */
export function union({ inputs, aggregate }: AlgebraRequest, emit: Emit): void {
  const scores = new NameMap<number>();
  for (const { input, weight } of bySize(inputs)) {
    input.forEach((member, score) => {
      const weighted = numberOr0(weigh(aggregate, weight, score));
      const former = scores.get(member);
      const next = former === undefined ? weighted : aggregated(aggregate, former, weighted);
      scores.set(member, next);
    });
  }
  for (const [member, score] of scores) emit(member, score);
}

/** The members that all inputs contain. */
export function intersection({ inputs, aggregate }: AlgebraRequest, emit: Emit): void {
  const [smallest, ...others] = bySize(inputs) as [WeightedInput, ...WeightedInput[]];
  smallest.input.forEach((member, score) => {
    let sum = numberOr0(weigh(aggregate, smallest.weight, score));
    for (const { input, weight } of others) {
      const other = input.scoreOf(member);
      if (other === undefined) return;
      sum = aggregated(aggregate, sum, weigh(aggregate, weight, other));
    }
    emit(member, sum);
  });
}

/** The number of members that all inputs contain. Stops counting at `limit`, unless that is 0. */
export function intersectionSize({ inputs, limit }: AlgebraRequest): number {
  const [smallest, ...others] = bySize(inputs) as [WeightedInput, ...WeightedInput[]];
  let size = 0;
  smallest.input.forEach((member) => {
    if (limit > 0 && size >= limit) return;
    if (others.every(({ input }) => input.scoreOf(member) !== undefined)) size++;
  });
  return size;
}

/** The members of the first input that no other input contains. */
export function difference({ inputs }: AlgebraRequest, emit: Emit): void {
  const [first, ...others] = inputs as [WeightedInput, ...WeightedInput[]];
  first.input.forEach((member, score) => {
    if (others.some(({ input }) => input.scoreOf(member) !== undefined)) return;
    emit(member, score);
  });
}
