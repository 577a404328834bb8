import {
  formatJson,
  formatJsonNumber,
  isJsonInteger,
  isJsonNumber,
  JsonArray,
  numericValue,
  parseJson,
  formatDouble,
  int64Max,
} from '@kiwi/datatypes';
import type { JsonNumber } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../table/command-error.ts';
import type { DataCommand } from '../table/command.ts';
import { jsonCommand, missingPathOr } from './json-command.ts';
import { pathOf, updateMatches, writeResults } from './matches.ts';
import { addition, calculate, exponentiation, multiplication } from './values/arithmetic.ts';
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
      const operand = parseJson(call.args[3] as string);
      if (!isJsonNumber(operand)) throw badNumber;
      const results = updateMatches(call, path, {
        accepts: isJsonNumber,
        // In RESP3, the older syntax gets an array too, which may be empty.
        unmatched: reply.protocol === 2 ? noNumber : null,
        change(value: JsonNumber) {
          call.work.charge(operation.units);
          const result = calculate(operation, value, operand);
          return [result, result];
        },
      });
      if (reply.protocol === 3) {
        writeResults(reply, { isLegacy: false }, results, (one) => writeNumber(reply, one));
      } else if (path.isLegacy) {
        writeResults(reply, path, results, (one) => reply.bulk(formatJsonNumber(one)));
      } else reply.bulk(formatJson(JsonArray.of(results.map((one) => one ?? null))));
    },
  });
}
