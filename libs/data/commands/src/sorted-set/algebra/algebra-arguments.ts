import { int64Max } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import type { Revision } from '@kiwi/keyspace';
import { resultTooLarge, SizeBudget } from '../../limits/size-budget.ts';
import type { Source } from '../../limits/sources.ts';
import { doubleArgument, integerArgument } from '../../table/arguments.ts';
import { CommandError, syntaxError } from '../../table/command-error.ts';
import type { CommandContext } from '../../table/command-context.ts';
import { inputsAt } from './combine.ts';
import type { Input } from './combine.ts';

const weightNotAFloat = new CommandError('ERR weight value is not a float');
const limitNegative = new CommandError("ERR LIMIT can't be negative");

/** What a member takes in a sorted set beyond its bytes. */
const memberOverheadBytes = 84;
/** The same with the map and the pairs from which the set is built. */
const memberWorkingBytes = 190;

/** How to combine the scores that a member has in several inputs. */
export type Aggregate = 'sum' | 'min' | 'max' | 'count';

const aggregates: readonly Aggregate[] = ['sum', 'min', 'max', 'count'];

export interface WeightedInput {
  readonly input: Source<Input>;
  readonly weight: number;
}

export interface AlgebraRequest {
  readonly inputs: readonly WeightedInput[];
  readonly aggregate: Aggregate;
  readonly withScores: boolean;
  /** Stop counting at this number of elements; 0 means no limit. */
  readonly limit: number;
  /** Limits the members of the result. */
  readonly budget: SizeBudget;
}

/** The options that a command accepts. */
export interface AlgebraForm {
  readonly name: string;
  /** WEIGHTS and AGGREGATE. */
  readonly isWeighted: boolean;
  /** WITHSCORES. */
  readonly returnsElements: boolean;
  /** LIMIT. */
  readonly isCount: boolean;
}

/**
 * Reads `numkeys key [key ...] [options]` from argument `first` on. As in Redis, the types of the
 * keys are checked before the options.
 */
export function algebraRequest(
  context: CommandContext,
  args: readonly string[],
  first: number,
  form: AlgebraForm,
): AlgebraRequest {
  const keyCount = integerArgument(args[first] as string);
  if (keyCount < 1) {
    throw new CommandError(`ERR at least 1 input key is needed for '${form.name}' command`);
  }
  const count = Number(keyCount);
  const end = first + 1 + count;
  if (end > args.length) throw syntaxError;
  const inputs = inputsAt(context, args.slice(first + 1, end));
  let weights: readonly number[] = [];
  let aggregate: Aggregate = 'sum';
  let withScores = false;
  let limit = 0;
  for (let i = end; i < args.length; i++) {
    const option = (args[i] as string).toLowerCase();
    const following = args.length - i - 1;
    if (option === 'weights' && form.isWeighted && following >= count) {
      weights = args
        .slice(i + 1, i + 1 + count)
        .map((text) => doubleArgument(text, weightNotAFloat));
      i += count;
    } else if (option === 'aggregate' && form.isWeighted && following >= 1) {
      aggregate = aggregateOf(args[++i] as string);
    } else if (option === 'withscores' && form.returnsElements) withScores = true;
    else if (option === 'limit' && form.isCount && following >= 1)
      limit = limitOf(args[++i] as string);
    else throw syntaxError;
  }
  const weighted = inputs.map((input, i) => ({ input, weight: weights[i] ?? 1 }));
  const budget = new SizeBudget(
    context,
    () => resultTooLarge(inputs),
    memberOverheadBytes,
    memberWorkingBytes,
  );
  return { inputs: weighted, aggregate, withScores, limit, budget };
}

/** The revision that brings the options of a call whose `numkeys` is argument `first`. */
export function revisionOfAlgebra(args: readonly string[], first: number): Revision {
  const options = args.slice(first + 1 + Number(args[first])).map((word) => word.toLowerCase());
  const counts = options.some((word, i) => word === 'count' && options[i - 1] === 'aggregate');
  return counts ? revision.second : revision.first;
}

function aggregateOf(text: string): Aggregate {
  const aggregate = aggregates.find((name) => name === text.toLowerCase());
  if (aggregate === undefined) throw syntaxError;
  return aggregate;
}

function limitOf(text: string): number {
  const limit = integerArgument(text, limitNegative);
  if (limit < 0 || limit > int64Max) throw limitNegative;
  return Number(limit);
}
