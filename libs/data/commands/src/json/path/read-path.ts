import type { JsonNode } from '@kiwi/datatypes';
import { CommandError } from '../../table/command-error.ts';
import type { PathWork } from '../json-work.ts';
import type { JsonPath } from './json-path.ts';
import { parsePath } from './parse-path.ts';
import { select } from './select.ts';

const unitsMax = 10_000_000;

const tooMuchWork = new CommandError(
  `ERR the JSON path needs more than ${unitsMax} units of work; use a narrower path`,
);

/** The work of a path outside a JSON command. Each match costs units, so they limit memory too. */
class ReadingWork implements PathWork {
  paidPatterns: PathWork['paidPatterns'] = null;
  readonly followsRedis88 = true;
  readonly memory = { heldBytes: 0, hold: ignore };
  private used = 0;

  charge(count: number): void {
    if ((this.used += count) > unitsMax) throw tooMuchWork;
  }
}

function ignore(): void {
  // The limit on work is stricter than that on memory.
}

/** Parses a path for {@link jsonValuesAt}. Throws a `CommandError`. */
export function jsonPathOf(text: string): JsonPath {
  return parsePath(text, new ReadingWork());
}

/** The values that a path leads to. Throws a `CommandError` if that takes too much work. */
export function jsonValuesAt(root: JsonNode, path: JsonPath): JsonNode[] {
  return select(root, path.steps, new ReadingWork()).map(({ value }) => value);
}
