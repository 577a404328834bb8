import { CommandError } from '@kiwi/commands';
import type { ReadonlyValue } from '@kiwi/keyspace';
import { fieldNamed } from '../definition/index-definition.ts';
import type { IndexDefinition } from '../definition/index-definition.ts';
import type { Unindexable } from '../documents/document.ts';
import { Effort, isTrue, MissingProperty } from '../expressions/evaluation.ts';
import { parseExpression } from '../expressions/parse-expression.ts';
import { Budget } from '../queries/budget.ts';
import { sourceOf } from '../rows/source.ts';
import type { Source } from '../rows/source.ts';
import { bytesOfCell } from '../rows/value.ts';
import type { Cell } from '../rows/value.ts';
import { quoted } from '../text/quoted.ts';

type Filter = (key: string, value: ReadonlyValue) => boolean | Unindexable;

const compiled = new WeakMap<IndexDefinition, Filter>();

/** Throws a `CommandError` if the FILTER of a new definition is wrong. */
export function checkFilter(definition: IndexDefinition): void {
  if (definition.filter !== null) compile(definition, definition.filter);
}

/**
 * Whether FILTER takes a key whose value has the type of the index. A key is left out if the
 * expression needs a field that it lacks. Any other error is a failure, which FT.INFO shows.
 */
export function verdictOfFilter(
  definition: IndexDefinition,
  key: string,
  value: ReadonlyValue,
): boolean | Unindexable {
  if (definition.filter === null) return true;
  let filter = compiled.get(definition);
  if (filter === undefined)
    compiled.set(definition, (filter = compile(definition, definition.filter)));
  return filter(key, value);
}

function compile(definition: IndexDefinition, text: string): Filter {
  const names = ['__key'];
  const evaluate = parseExpression(text, (name) =>
    names.includes(name) ? names.indexOf(name) : names.push(name) - 1,
  );
  const sources = names.slice(1).map((name) => sourceNamed(definition, name));
  return (key, value) => {
    const budget = new Budget();
    const effort = new Effort();
    const row: Cell[] = [key];
    try {
      for (const source of sources) {
        const cell = source(value, budget);
        effort.spend(bytesOfCell(cell));
        row.push(cell);
      }
      return isTrue(evaluate(row, budget));
    } catch (error) {
      if (!(error instanceof CommandError)) throw error;
      if (error instanceof MissingProperty) return false;
      return { kind: 'unindexable', field: -1, reason: error.message.replace(/^ERR/, 'FILTER:') };
    }
  };
}

function sourceNamed(definition: IndexDefinition, name: string): Source {
  if (definition.keyType === 'JSON' && fieldNamed(definition, name) === undefined) {
    throw new CommandError(
      `ERR FILTER names ${quoted(name)}, which is not in the schema; add it there, with NOINDEX if need be`,
    );
  }
  return sourceOf(definition, name, { isTyped: true, dialect: 2 });
}
