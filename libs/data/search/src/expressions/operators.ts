import { compareCells, numberOf } from '../rows/value.ts';
import type { Value } from '../rows/value.ts';
import { expectNumber, isTrue } from './evaluation.ts';
import type { Evaluate } from './evaluation.ts';
import { power } from './real-functions.ts';

interface Operator {
  /** A higher one binds more tightly. */
  readonly precedence: number;
  readonly bindsRight?: boolean;
  join(left: Evaluate, right: Evaluate): Evaluate;
}

export const operators: ReadonlyMap<string, Operator> = new Map<string, Operator>([
  [
    '||',
    {
      precedence: 1,
      join: (a, b) => (row, effort) => Number(isTrue(a(row, effort)) || isTrue(b(row, effort))),
    },
  ],
  [
    '&&',
    {
      precedence: 2,
      join: (a, b) => (row, effort) => Number(isTrue(a(row, effort)) && isTrue(b(row, effort))),
    },
  ],
  comparison('==', areEqual),
  comparison('!=', (a, b) => !areEqual(a, b)),
  comparison('<', (a, b) => orderOf(a, b, '<') < 0),
  comparison('<=', (a, b) => orderOf(a, b, '<=') <= 0),
  comparison('>', (a, b) => orderOf(a, b, '>') > 0),
  comparison('>=', (a, b) => orderOf(a, b, '>=') >= 0),
  arithmetic('+', 4, (a, b) => a + b),
  arithmetic('-', 4, (a, b) => a - b),
  arithmetic('*', 5, (a, b) => a * b),
  // Redis gives no infinity here.
  arithmetic('/', 5, (a, b) => (b === 0 ? NaN : a / b)),
  arithmetic('%', 5, (a, b) => a % b),
  arithmetic('^', 6, power),
]);

function comparison(name: string, holds: (a: Value, b: Value) => boolean): [string, Operator] {
  const join: Operator['join'] = (a, b) => (row, effort) =>
    Number(holds(a(row, effort), b(row, effort)));
  return [name, { precedence: 3, join }];
}

function arithmetic(
  name: string,
  precedence: number,
  calculate: (a: number, b: number) => number,
): [string, Operator] {
  const user = `the operator ${name}`;
  const join: Operator['join'] = (a, b) => (row, effort) =>
    calculate(expectNumber(a(row, effort), user), expectNumber(b(row, effort), user));
  return [name, { precedence, bindsRight: name === '^', join }];
}

/** A string beside a number counts as a number. */
function areEqual(a: Value, b: Value): boolean {
  if (typeof a === 'number' || typeof b === 'number') return numberOf(a) === numberOf(b);
  return compareCells(a, b) === 0;
}

/** NaN if the values have no order. Null is less than anything else. */
function orderOf(a: Value, b: Value, name: string): number {
  if (a === null || b === null) return Number(b === null) - Number(a === null);
  if (typeof a !== 'number' && typeof b !== 'number') return compareCells(a, b);
  const user = `the operator ${name}`;
  const left = expectNumber(a, user);
  const right = expectNumber(b, user);
  return left === right ? 0 : left - right;
}
