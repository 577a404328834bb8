import { isJsonInteger, isJsonNumber, JsonArray, JsonObject } from '@kiwi/datatypes';
import type { JsonNode } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import { failIfRepeated, missingKey, rootAt, rootForWrite, storeRoot } from './json-command.ts';
import type { JsonCall } from './json-command.ts';
import { bytes } from './json-memory.ts';
import { changed } from './path/edit.ts';
import type { JsonPath, Match } from './path/json-path.ts';
import { parsePath } from './path/parse-path.ts';
import { select } from './path/select.ts';

/** The path after the key. It is the root, in the older syntax, if the call has none. */
export function pathOf({ args, work }: JsonCall): JsonPath {
  return parsePath(args[2] ?? '.', work);
}

/** The values that a command reads: only the first for the older syntax. Null without the key. */
export function valuesAt(
  call: JsonCall,
  path: JsonPath,
  key = call.args[1] as string,
): JsonNode[] | null {
  const root = rootAt(call, key);
  if (root === undefined) return null;
  const matches = select(root, path.steps, call.work);
  if (!path.isLegacy) call.work.memory.hold(bytes.reply * matches.length);
  return (path.isLegacy ? matches.slice(0, 1) : matches).map(({ value }) => value);
}

/** A change of all matches of one type. */
export interface Update<Target extends JsonNode, Result> {
  accepts(value: JsonNode): value is Target;
  /** The new value, which may be the old one, and what the reply says about it. */
  change(value: Target, match: Match): readonly [value: JsonNode, result: Result];
  /** The error if a path of the older syntax has no accepted match. */
  readonly unmatched: CommandError | null;
  /** Whether this result means that the value has changed. Default: every result does. */
  isChange?(result: Result): boolean;
}

/**
 * Changes all matches, or none if a change throws. Returns a result for each match, which is
 * undefined for another type.
 */
export function updateMatches<Target extends JsonNode, Result>(
  call: JsonCall,
  path: JsonPath,
  update: Update<Target, Result>,
): (Result | undefined)[] {
  const { args, work } = call;
  const [name, key] = args as [string, string];
  const root = rootForWrite(call, key);
  if (root === undefined) throw missingKey;
  const matches = select(root, path.steps, work);
  if (matches.length === 0) failIfRepeated(call);
  const accepted = matches.filter(({ value }) => update.accepts(value));
  if (path.isLegacy && accepted.length === 0 && update.unmatched !== null) throw update.unmatched;
  work.memory.hold(bytes.reply * matches.length);
  const outcomes = accepted.map((): Result | undefined => undefined);
  let changes = 0;
  const change = (value: JsonNode, match: number): JsonNode => {
    const [next, result] = update.change(value as Target, accepted[match] as Match);
    outcomes[match] = result;
    if (update.isChange?.(result) ?? true) changes++;
    return next;
  };
  const next = changed(root, accepted, change, work);
  if (changes > 0) storeRoot(call, root, next, name.toLowerCase());
  let taken = 0;
  return matches.map(({ value }) => (update.accepts(value) ? outcomes[taken++] : undefined));
}

/** Writes an array with the result of each match. The older syntax gets the last result alone. */
export function writeResults<Result>(
  reply: ReplySink,
  { isLegacy }: Pick<JsonPath, 'isLegacy'>,
  results: readonly (Result | null | undefined)[],
  write: (result: Result) => void,
): void {
  if (!isLegacy) reply.array(results.length);
  for (const result of isLegacy ? [results.findLast((one) => one !== undefined)] : results) {
    if (result === undefined || result === null) reply.null();
    else write(result);
  }
}

export function writeIntegers(
  reply: ReplySink,
  path: JsonPath,
  results: readonly (number | undefined)[],
): void {
  writeResults(reply, path, results, (result) => reply.integer(result));
}

/** The name that JSON.TYPE reports. */
export function typeName(value: JsonNode): string {
  if (isJsonNumber(value)) return isJsonInteger(value) ? 'integer' : 'number';
  if (value instanceof JsonArray) return 'array';
  if (value instanceof JsonObject) return 'object';
  return value === null ? 'null' : typeof value;
}

export function wrongValueType(expected: string, found: JsonNode): CommandError {
  return new CommandError(
    `WRONGTYPE wrong type of path value - expected ${expected} but found ${typeName(found)}`,
  );
}
