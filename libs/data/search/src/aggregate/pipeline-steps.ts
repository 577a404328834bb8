import { CommandError } from '@kiwi/commands';
import { groupFieldsMax, pipelineStepsMax } from '../limits.ts';
import { namedFieldsOf, QueryArguments } from '../queries/query-arguments.ts';
import type { NamedField } from '../queries/query-arguments.ts';
import { quoted } from '../text/quoted.ts';

/** A step as the client has written it. Properties have lost their `@`. */
export type Step =
  /** Null stands for `LOAD *`. */
  | { readonly kind: 'load'; readonly fields: readonly NamedField[] | null }
  | { readonly kind: 'apply'; readonly expression: string; readonly name: string }
  | { readonly kind: 'filter'; readonly expression: string }
  | { readonly kind: 'group'; readonly names: readonly string[]; readonly calls: ReducerCall[] }
  | { readonly kind: 'sort'; readonly fields: readonly SortName[]; readonly max: number | null }
  | { readonly kind: 'limit'; readonly offset: number; readonly count: number };

export interface ReducerCall {
  /** In capitals. */
  readonly reducer: string;
  readonly args: readonly string[];
  readonly name: string;
}

interface SortName {
  readonly name: string;
  readonly isDescending: boolean;
}

export function propertyOf(text: string): string {
  return text.startsWith('@') ? text.slice(1) : text;
}

/** Reads the next step into `steps`, if one comes. */
export function readStep(args: QueryArguments, steps: Step[]): boolean {
  const step = stepOf(args);
  if (step === null) return false;
  if (steps.push(step) <= pipelineStepsMax) return true;
  throw new CommandError(`ERR a pipeline may have up to ${pipelineStepsMax} steps`);
}

function stepOf(args: QueryArguments): Step | null {
  if (args.accept('LOAD')) return loadStep(args);
  if (args.accept('GROUPBY')) return groupStep(args);
  if (args.accept('SORTBY')) return sortStep(args);
  if (args.accept('FILTER')) return { kind: 'filter', expression: args.textOf('FILTER') };
  if (args.accept('LIMIT')) {
    const offset = args.countOf('LIMIT');
    const count = args.countOf('LIMIT');
    if (offset === 0 || count > 0) return { kind: 'limit', offset, count };
    throw new CommandError('ERR the offset of LIMIT must be 0 if its count is 0');
  }
  if (!args.accept('APPLY')) return null;
  const expression = args.textOf('APPLY');
  return { kind: 'apply', expression, name: args.accept('AS') ? args.textOf('AS') : expression };
}

function loadStep(args: QueryArguments): Step {
  if (args.accept('*')) return { kind: 'load', fields: null };
  const fields = namedFieldsOf(args.listOf('LOAD'), 'LOAD');
  return {
    kind: 'load',
    fields: fields.map(({ identifier, alias }) => ({ identifier: propertyOf(identifier), alias })),
  };
}

function groupStep(args: QueryArguments): Step {
  const names = args.listOf('GROUPBY', groupFieldsMax).map(propertyOf);
  const calls: ReducerCall[] = [];
  while (args.accept('REDUCE')) {
    if (calls.length === groupFieldsMax) {
      throw new CommandError(`ERR GROUPBY may have up to ${groupFieldsMax} reducers`);
    }
    const keyword = args.keyword();
    const text = args.textOf('REDUCE');
    const reducer = keyword || text;
    const list = args.listOf(`REDUCE ${quoted(reducer)}`);
    const name = args.accept('AS') ? args.textOf('AS') : generatedName(reducer, list);
    calls.push({ reducer, args: list, name });
  }
  return { kind: 'group', names, calls };
}

/** Clients know the names that Redis gives. */
function generatedName(reducer: string, args: readonly string[]): string {
  const name = `__generated_alias${reducer}${args.map(propertyOf).join(',')}`;
  return name.replace(/[A-Z]+/g, (capitals) => capitals.toLowerCase());
}

function sortStep(args: QueryArguments): Step {
  const fields: SortName[] = [];
  for (const list = new QueryArguments(args.listOf('SORTBY', 2 * groupFieldsMax)); list.hasMore;) {
    const name = propertyOf(list.textOf('SORTBY'));
    fields.push({ name, isDescending: list.isDescending() });
  }
  // As in Redis, `MAX 0` says nothing.
  const max = (args.accept('MAX') && args.countOf('MAX')) || null;
  return { kind: 'sort', fields, max };
}
