import {
  addExtendedFloats,
  compareExtendedFloats,
  formatExtendedFloat,
  int64Max,
  largestExtendedFloat,
  negateExtendedFloat,
  parseExtendedFloat,
  parseInt64,
} from '@kiwi/datatypes';
import type { ExtendedFloat } from '@kiwi/datatypes';
import type { ReplySink } from '@kiwi/resp-protocol';
import { CommandError } from '../../table/command-error.ts';

/** The numbers that INCREX counts in. */
export interface Arithmetic<T> {
  readonly zero: T;
  readonly lowest: T;
  readonly highest: T;
  /** The key event of a change. */
  readonly event: string;
  /** The error for a change that is too large to be reported. */
  readonly overflow: CommandError;
  /** @param what names the number in an error */
  parse(text: string, what: string): T;
  compare(a: T, b: T): number;
  /** Null on overflow. */
  add(a: T, b: T): T | null;
  /** Null on overflow. */
  subtract(a: T, b: T): T | null;
  format(value: T): string;
  write(reply: ReplySink, value: T): void;
}

const inInt64 = (value: bigint) => (BigInt.asIntN(64, value) === value ? value : null);

export const integers: Arithmetic<bigint> = {
  zero: 0n,
  lowest: -BigInt(int64Max) - 1n,
  highest: BigInt(int64Max),
  event: 'incrby',
  overflow: new CommandError('ERR applied increment would overflow'),
  parse: (text, what) => {
    const value = parseInt64(text);
    if (value === null) throw new CommandError(`ERR ${what} is not an integer or out of range`);
    return BigInt(value);
  },
  compare: (a, b) => Number(a - b),
  add: (a, b) => inInt64(a + b),
  subtract: (a, b) => inInt64(a - b),
  format: String,
  write: (reply, value) =>
    reply.integer(Number.isSafeInteger(Number(value)) ? Number(value) : value),
};

export const floats: Arithmetic<ExtendedFloat> = {
  zero: { mantissa: 0n, exponent: 0 },
  lowest: negateExtendedFloat(largestExtendedFloat),
  highest: largestExtendedFloat,
  event: 'incrbyfloat',
  overflow: new CommandError('ERR applied increment would be Infinity'),
  parse: (text, what) => {
    const value = parseExtendedFloat(text);
    if (value === null) throw new CommandError(`ERR ${what} is not a valid float`);
    const finite = { value: 'value', Increment: 'BYFLOAT increment' }[what];
    if (finite !== undefined && value.exponent === Infinity)
      throw new CommandError(`ERR ${finite} cannot be Infinity`);
    return value;
  },
  compare: compareExtendedFloats,
  add: addExtendedFloats,
  subtract: (a, b) => addExtendedFloats(a, negateExtendedFloat(b)),
  format: formatExtendedFloat,
  write: (reply, value) => reply.double(formatExtendedFloat(value)),
};
