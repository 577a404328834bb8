import {
  formatDouble,
  formatJson,
  formatJsonNumber,
  int64Max,
  isJsonInteger,
  isJsonNumber,
  JsonArray,
  numericValue,
} from '@kiwi/datatypes';
import type { JsonNode, JsonNumber } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { jsonCommand, missingPathOr, rootForWrite } from './json-command.ts';
import type { JsonCall } from './json-command.ts';
import { pathOf, updateMatches, writeResults } from './matches.ts';
import type { Match } from './path/json-path.ts';
import {
  addition,
  calculate,
  exponentiation,
  isUnsigned,
  multiplication,
} from './values/arithmetic.ts';
import type { Operation } from './values/arithmetic.ts';

const badNumber = new CommandError('bad input number');
const noNumber = missingPathOr('does not contains a number');

export const jsonNumincrby = calculating('json.numincrby', addition, 'Adds to');
export const jsonNummultby = calculating('json.nummultby', multiplication, 'Multiplies');
export const jsonNumpowby = calculating('json.numpowby', exponentiation, 'Takes a power of');

/** Writes a number as the protocol's own type. */
export function writeNumber(reply: ReplySink, number: JsonNumber): void {
  const value = numericValue(number);
  if (!isJsonInteger(number)) reply.double(formatDouble(Number(value)));
  else if (value <= int64Max) reply.integer(value);
  else reply.bigNumber(String(value));
}

function calculating(name: string, operation: Operation, verb: string): DataCommand {
  return jsonCommand({
    name,
    syntax: 'key path value:double',
    arity: 4,
    access: 'changes',
    summary: `${verb} the numbers at a path, and returns the results.`,
    run(call, reply) {
      const path = pathOf(call);
      const operand = call.work.memory.parse(call.args[3] as string);
      if (!isJsonNumber(operand)) throw badNumber;
      let hasUnsigned = isUnsigned(operand);
      const results = updateMatches(call, path, {
        accepts: isJsonNumber,
        // In RESP3, the older syntax gets an array too, which may be empty.
        unmatched: reply.protocol === 2 ? noNumber : null,
        change(value: JsonNumber, match) {
          call.work.charge(operation.units);
          const result = calculate(operation, value, operand, keepsUnsigned(call, match, operand));
          hasUnsigned ||= isUnsigned(value) || isUnsigned(result);
          return [result, result];
        },
      });
      if (hasUnsigned && call.work.followsRedis88) replicateResults(call, results);
      if (reply.protocol === 3) {
        writeResults(reply, { isLegacy: false }, results, (one) => writeNumber(reply, one));
      } else if (path.isLegacy) {
        writeResults(reply, path, results, (one) => reply.bulk(formatJsonNumber(one)));
      } else reply.bulk(formatJson(JsonArray.of(results.map((one) => one ?? null))));
    },
  });
}

/**
 * Whether integers above 2^63 - 1 stay exact at a match. Redis keeps them so only in an array of
 * unsigned integers, and the commands of a followed server must give its results.
 */
function keepsUnsigned({ context, work }: JsonCall, match: Match, operand: JsonNumber): boolean {
  if (!work.followsRedis88 || context.isRepeating !== true) return work.followsRedis88;
  if (!isUnsigned(match.value)) return !isUnsigned(operand);
  const array = match.parent?.value;
  if (isUnsigned(operand) || !(array instanceof JsonArray)) return false;
  work.charge(array.size);
  return array.nodes().every((one) => isJsonInteger(one) && (one as number | bigint) >= 0);
}

/** Gives replicas the results, because they would calculate others. */
function replicateResults(call: JsonCall, results: readonly (JsonNumber | undefined)[]): void {
  const { effects } = call.context;
  if (!effects || results.every((result) => result === undefined)) return;
  const [, key, path] = call.args as [string, string, string];
  const [at, value] = results.length === 1 ? [path, results[0]] : ['$', rootForWrite(call, key)];
  effects.replace(['JSON.SET', key, at, formatJson(value as JsonNode)]);
}

const noBoolean = missingPathOr('not a bool');

export const jsonToggle = jsonCommand({
  name: 'json.toggle',
  syntax: 'key path',
  arity: 3,
  access: 'changes',
  summary: 'Negates the booleans at a path, and returns the results.',
  run(call, reply) {
    const path = pathOf(call);
    const results = updateMatches(call, path, {
      accepts: (value) => typeof value === 'boolean',
      unmatched: noBoolean,
      change: (value) => [!value, !value],
    });
    writeResults(reply, path, results, (result) =>
      path.isLegacy ? reply.bulk(String(result)) : reply.integer(Number(result)),
    );
  },
});
