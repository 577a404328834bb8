import { NameMap } from '@kiwi/datatypes';
import type { ScoredMember } from '@kiwi/datatypes';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { batchBytes, distinct, sourcesAt, timesNamed } from '../../limits/sources.ts';
import type { Source, SourceKind } from '../../limits/sources.ts';
import { bytesPerUnit } from '../../limits/work-limit.ts';
import { isSet } from '../../set/set-at.ts';
import { subtractSmall } from '../../set/subtraction.ts';
import { wrongType } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { isSortedSet } from '../sorted-set-at.ts';
import type { Aggregate, AlgebraRequest, WeightedInput } from './algebra-arguments.ts';

/**
 * An input of ZUNION, ZINTER and ZDIFF: a sorted set, or a set, whose members all have the score 1.
 */
export interface Input {
  readonly size: number;
  /** It follows from the content alone. */
  usageBytes(): number;
  scoreOf(member: string): number | undefined;
  positionOf(member: string): number | undefined;
  /** It ends soon after `isDone` returns true. */
  forEach(visit: (member: string, score: number) => void, isDone?: () => boolean): void;
}

/** A visit that may end early asks after this many members. */
const visitedAtOnce = 128;
/** The memory of an element in a batch beyond its member's bytes. */
const batchedBytes = 200;
/** The work to look up a member and to aggregate its score, beyond its bytes. */
const unitsPerMember = 5;

const emptyInput: Input = {
  size: 0,
  usageBytes: () => 0,
  scoreOf: () => undefined,
  positionOf: () => undefined,
  forEach: () => undefined,
};

const inputKind: SourceKind<Input> = {
  from: (value) => (value === undefined ? emptyInput : inputOf(value)),
  sizeOf: ({ size }) => size,
};

/** A missing key gives an empty input. Throws WRONGTYPE for another type. */
export function inputsAt(context: CommandContext, keys: readonly string[]): Source<Input>[] {
  return sourcesAt(context, keys, inputKind);
}

function inputOf(value: ReadonlyValue): Input {
  if (isSet(value)) {
    return {
      size: value.size,
      usageBytes: () => value.usageBytes,
      scoreOf: (member) => (value.has(member) ? 1 : undefined),
      positionOf: (member) => value.positionOf(member),
      forEach: (visit, isDone) => {
        if (isDone === undefined) return value.forEach((member) => visit(member, 1));
        for (const member of value.members()) {
          if (isDone()) return;
          visit(member, 1);
        }
      },
    };
  }
  if (!isSortedSet(value)) throw wrongType;
  return {
    size: value.size,
    usageBytes: () => value.usageBytes,
    scoreOf: (member) => value.scoreOf(member),
    positionOf: (member) => value.rankOf(member),
    forEach: (visit, isDone) => {
      const { size } = value;
      if (isDone === undefined) return value.forRange(0, size, visit);
      for (let from = 0; from < size && !isDone(); from += visitedAtOnce) {
        value.forRange(from, Math.min(visitedAtOnce, size - from), visit);
      }
    },
  };
}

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

const sourcesOf = (inputs: readonly WeightedInput[]) => inputs.map(({ input }) => input);
const unweighted = (input: Source<Input>): WeightedInput => ({ input, weight: 1 });

/** The work of so many visits of all members of an input. */
function unitsOfVisits(input: Source<Input>, visits: number): number {
  if (visits === 0) return 0;
  return visits * (unitsPerMember * input.size + input.value().usageBytes() / bytesPerUnit);
}

/** The work of a union for keys that are named again. A sum of doubles needs each of its steps. */
export function repeatedUnionWork({ inputs }: AlgebraRequest): number {
  let units = 0;
  for (const [input, times] of timesNamed(sourcesOf(inputs)))
    units += unitsOfVisits(input, times - 1);
  return units;
}

/** Works like {@link repeatedUnionWork} for an intersection. */
export function repeatedIntersectionWork({ inputs }: AlgebraRequest): number {
  const sources = distinct(sourcesOf(inputs));
  const smallest = sources.reduce((least, input) => (input.size < least.size ? input : least));
  return unitsOfVisits(smallest, inputs.length - sources.length);
}

/** Receives an element of the result. */
export type Emit = (member: string, score: number) => void;

/** The members of any input. */
export function union({ inputs, aggregate, budget }: AlgebraRequest, emit: Emit): void {
  const scores = new NameMap<number>();
  for (const { input, weight } of bySize(inputs)) {
    input.value().forEach((member, score) => {
      const weighted = numberOr0(weigh(aggregate, weight, score));
      const former = scores.get(member);
      if (former === undefined) budget.spend(member);
      const next = former === undefined ? weighted : aggregated(aggregate, former, weighted);
      scores.set(member, next);
    });
  }
  for (const [member, score] of scores) emit(member, score);
}

/** Gives the next score of a member from its score in an input. Undefined drops the member. */
type Step = (sum: number, score: number | undefined, weight: number) => number | undefined;

/**
 * Takes the members of the first input through the others in their order, until `isDone`. It needs
 * one input that is not held at a time, so with several of those it takes the members in batches.
 */
function sift(
  [first, ...others]: readonly WeightedInput[],
  start: Step,
  step: Step,
  emit: Emit,
  isDone?: () => boolean,
): void {
  const { input, weight: firstWeight } = first as WeightedInput;
  if (input.size === 0) return;
  const visit = (next: Emit) =>
    input.value().forEach((member, score) => {
      const sum = start(0, score, firstWeight);
      if (sum !== undefined) next(member, sum);
    }, isDone);
  if (others.filter((other) => !other.input.isHeld).length <= 1) {
    return visit(through(others, step, emit));
  }
  let batch: ScoredMember[] = [];
  let bytes = 0;
  const siftBatch = () => {
    for (const other of others) {
      if (batch.length === 0) break;
      const kept: ScoredMember[] = [];
      const next = through([other], step, (member, sum) => kept.push([member, sum]));
      for (const [member, sum] of batch) next(member, sum);
      batch = kept;
    }
    for (const [member, sum] of batch) emit(member, sum);
    batch = [];
    bytes = 0;
  };
  visit((member, sum) => {
    batch.push([member, sum]);
    if ((bytes += member.length + batchedBytes) >= batchBytes) siftBatch();
  });
  siftBatch();
}

/** Opens some inputs. Returns the function that takes a member through them. */
function through(inputs: readonly WeightedInput[], step: Step, emit: Emit): Emit {
  const open = inputs.map(({ input, weight }) => [input.value(), weight] as const);
  return (member, score) => {
    let sum: number | undefined = score;
    for (const [other, weight] of open) {
      sum = step(sum, other.scoreOf(member), weight);
      if (sum === undefined) return;
    }
    emit(member, sum);
  };
}

/** The members that all inputs contain. */
export function intersection({ inputs, aggregate, budget }: AlgebraRequest, emit: Emit): void {
  sift(
    bySize(inputs),
    (_, score = 0, weight) => numberOr0(weigh(aggregate, weight, score)),
    (sum, score, weight) =>
      score === undefined ? undefined : aggregated(aggregate, sum, weigh(aggregate, weight, score)),
    (member, sum) => emit(budget.spend(member), sum),
  );
}

/** The number of members that all inputs contain. Stops counting at `limit`, unless that is 0. */
export function intersectionSize({ inputs, limit }: AlgebraRequest): number {
  let size = 0;
  const isDone = () => size >= limit;
  sift(
    bySize(distinct(sourcesOf(inputs)).map(unweighted)),
    () => 0,
    (_, score) => score,
    () => size++,
    limit > 0 ? isDone : undefined,
  );
  return limit > 0 ? Math.min(size, limit) : size;
}

/** The members of the first input that no other input contains. */
export function difference({ inputs, budget }: AlgebraRequest, emit: Emit): void {
  const [first, ...others] = sourcesOf(inputs) as [Source<Input>, ...Source<Input>[]];
  const { isRemoved, rest } = subtractSmall(first, others);
  let position = 0;
  sift(
    [first, ...rest].map(unweighted),
    (_, score) => (isRemoved(position++) ? undefined : score),
    (own, score) => (score === undefined ? own : undefined),
    (member, score) => emit(budget.spend(member), score),
  );
}
