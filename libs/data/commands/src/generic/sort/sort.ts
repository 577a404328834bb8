import { ListValue, unshared } from '@kiwi/datatypes';
import { revision } from '@kiwi/keyspace';
import { serialize } from '@kiwi/rdb';
import { reserveResult, stringOverheadBytes } from '../../limits/reserving.ts';
import { quoted, SizeBudget, sizeLimit } from '../../limits/size-budget.ts';
import { WorkMeter } from '../../limits/work-limit.ts';
import { perElement } from '../../limits/work.ts';
import type { CommandContext } from '../../table/command-context.ts';
import type { KeySpec } from '../../table/command-info.ts';
import type { CommandHandler } from '../../table/command.ts';
import { genericCommand, keyAt } from '../../table/definition.ts';
import { elementsInOrder, sortableAt, sorted } from './sort-elements.ts';
import type { Sortable } from './sort-elements.ts';
import { sortOptions, storePosition } from './sort-options.ts';
import type { SortOptions } from './sort-options.ts';

/** The elements selected by the options. */
function selected(
  context: CommandContext,
  value: Sortable,
  options: SortOptions,
  budget: SizeBudget,
  work: WorkMeter,
): string[] {
  const { by, isDescending, target, offset, count } = options;
  const { size } = value;
  const start = Math.min(Math.max(offset, 0), size);
  const wanted = count < 0 ? size - start : Math.min(count, size - start);
  const sortedBy = (order: SortOptions): string[] => {
    const elements = elementsInOrder(value, 0, size, false, budget);
    return sorted(context.db, elements, order, budget, work).slice(start, start + wanted);
  };
  if (by === null || by.isVariable) return sortedBy(options);
  const isForScript = context.isInScript === true && context.keyspace.revision >= revision.second;
  if (value.type === 'set' && (target !== null || isForScript)) {
    // As in Redis, what is stored or given to a script must not depend on the order of a set.
    return sortedBy({ ...options, by: null, isAlphabetic: true });
  }
  return elementsInOrder(value, start, wanted, isDescending, budget);
}

/** The reply items of each element: the element itself, or the result of each GET. */
function outputsOf(
  context: CommandContext,
  elements: readonly string[],
  { gets }: SortOptions,
  budget: SizeBudget,
  work: WorkMeter,
): readonly (string | undefined)[] {
  if (gets.length === 0) return elements;
  const outputOf = (get: SortOptions['gets'][number], element: string) => {
    work.charge(unitsPerOutput);
    return budget.spend(get.lookup(context.db, element, work));
  };
  return elements.flatMap((element) => gets.map((get) => outputOf(get, element)));
}

const unitsPerOutput = 20;
/** So much is enough for BY and a few GETs, so that no collection is too large for them. */
const allowedUnitsPerElement = 500;

/** What an element takes with its weight while it is sorted, beyond its bytes. */
const elementWorkingBytes = 128;

function budgetOf(context: CommandContext, key: string): SizeBudget {
  const errorLine = () =>
    `ERR SORT needs all of ${quoted(key)} at once, with what BY and GET find, and that takes more than ${sizeLimit}. Read it in ranges, or trim it first.`;
  return new SizeBudget(context, errorLine, stringOverheadBytes, elementWorkingBytes);
}

function sortHandler(allowStore: boolean): CommandHandler {
  return (context, args, reply) => {
    const { db } = context;
    const options = sortOptions(args, allowStore);
    const value = sortableAt(db, args[1] as string);
    const budget = budgetOf(context, args[1] as string);
    const work = new WorkMeter(context, 'Use fewer patterns, or smaller values for them.');
    work.allow(allowedUnitsPerElement * (value?.size ?? 0));
    const elements = value === undefined ? [] : selected(context, value, options, budget, work);
    const outputs = outputsOf(context, elements, options, budget, work);
    const { length } = outputs;
    if (options.target === null) {
      reply.array(length);
      for (const output of outputs) reply.bulkOrNull(output);
      return;
    }
    const list = new ListValue();
    for (const output of outputs) list.pushLast(unshared(output ?? ''));
    if (length > 0) {
      reserveResult(context, options.target, list);
      db.put(options.target, list);
      db.notify('l', 'sortstore', options.target);
      context.effects?.replace(['RESTORE', options.target, '0', serialize(list), 'REPLACE']);
    } else if (db.delete(options.target)) {
      db.notify('g', 'del', options.target);
      context.effects?.replace(['DEL', options.target]);
    }
    reply.integer(length);
  };
}

const key = keyAt(1, 'RO', 'access');

const patterns: KeySpec = {
  type: 'unknown',
  flags: ['RO', 'access'],
  notes: 'BY and GET derive their keys from the elements, so a call does not show them.',
};

const store: KeySpec = {
  type: 'unknown',
  flags: ['OW', 'update'],
  notes: 'STORE has no fixed position.',
  positionOf: storePosition,
};

/** The patterns of BY and GET that name other keys. */
function sortPatterns(args: readonly string[]): string[] {
  const patterns: string[] = [];
  for (let i = 2; i < args.length; i++) {
    const option = args[i]?.toLowerCase();
    if (option === 'store') i++;
    else if (option === 'by' || option === 'get') patterns.push(args[++i] ?? '');
  }
  return patterns.filter((pattern) => pattern.includes('*'));
}

const common = {
  arity: -2,
  keyPatternsOf: sortPatterns,
  complexity:
    'O(N+M*log(M)) where N is the number of elements and M the number of elements in the reply.',
  work: perElement(60),
} as const;

export const sort = genericCommand({
  ...common,
  name: 'sort',
  syntax:
    'key [BY by-pattern=pattern:pattern#1] [LIMIT limit{offset:integer count:integer}] [GET... ' +
    'get-pattern=pattern:pattern#1] [order(ASC | DESC)] [sorting="ALPHA"] [STORE ' +
    'destination#2]',
  flags: ['write', 'denyoom', 'movablekeys'],
  categories: ['write', 'set', 'sortedset', 'list', 'slow', 'dangerous'],
  keys: [key, patterns, store],
  since: '1.0.0',
  summary: 'Sorts the elements of a list, a set or a sorted set, and returns or stores them.',
  handler: sortHandler(true),
});

export const sortRo = genericCommand({
  ...common,
  name: 'sort_ro',
  syntax:
    'key [BY by-pattern=pattern:pattern#1] [LIMIT limit{offset:integer count:integer}] [GET... ' +
    'get-pattern=pattern:pattern#1] [order(ASC | DESC)] [sorting="ALPHA"]',
  flags: ['readonly', 'movablekeys'],
  categories: ['read', 'set', 'sortedset', 'list', 'slow', 'dangerous'],
  keys: [key, patterns],
  since: '7.0.0',
  summary: 'Sorts the elements of a list, a set or a sorted set, and returns them.',
  handler: sortHandler(false),
});
