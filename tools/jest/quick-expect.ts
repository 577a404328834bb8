import type { expect as jestExpect } from '@jest/globals';

type Expect = typeof jestExpect;
type Shortcut = (actual: unknown, expected: unknown) => boolean;

const hasSymbols = (object: object) => Object.getOwnPropertySymbols(object).length > 0;

/** Whether both are the same plain data. False only means that Jest has to decide. */
function isSameData(a: unknown, b: unknown, depth = 0): boolean {
  if (Object.is(a, b)) return true;
  // The limit on the depth ends cycles.
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b || depth > 20) return false;
  const prototype: unknown = Object.getPrototypeOf(a);
  if (prototype !== Object.getPrototypeOf(b)) return false;
  if (a instanceof Uint8Array) return Buffer.compare(a, b as Uint8Array) === 0;
  if (prototype !== Object.prototype && prototype !== Array.prototype) return false;
  const one = a as Record<string, unknown>;
  const other = b as Record<string, unknown>;
  if (one.length !== other.length || hasSymbols(a) || hasSymbols(b)) return false;
  const keys = Object.keys(a);
  const others = Object.keys(b);
  return (
    keys.length === others.length &&
    keys.every((key, i) => key === others[i] && isSameData(one[key], other[key], depth + 1))
  );
}

const ofNumbers =
  (holds: (a: number, b: number) => boolean): Shortcut =>
  (a, b) =>
    typeof a === 'number' && typeof b === 'number' && holds(a, b);

/** Each of these returns true only if Jest's matcher of that name would pass. */
const shortcuts = new Map<string | symbol, Shortcut>([
  ['toBe', Object.is],
  ['toEqual', isSameData],
  ['toBeLessThan', ofNumbers((a, b) => a < b)],
  ['toBeLessThanOrEqual', ofNumbers((a, b) => a <= b)],
  ['toBeGreaterThan', ofNumbers((a, b) => a > b)],
  ['toBeGreaterThanOrEqual', ofNumbers((a, b) => a >= b)],
]);

/**
 * Jest creates hundreds of functions and two stack traces for each assertion, which takes most of
 * the time of a property test. This `expect` calls Jest's unless an assertion clearly holds.
 */
export function quickExpect(expect: Expect): Expect {
  const jestMatchers = expect as unknown as (
    ...args: unknown[]
  ) => Record<string | symbol, (expected: unknown) => void>;
  const matchers: ProxyHandler<unknown[]> = {
    get(args, name) {
      const holds = shortcuts.get(name);
      if (holds === undefined || args.length !== 1) return jestMatchers(...args)[name];
      return function matcher(expected: unknown) {
        try {
          if (holds(args[0], expected)) expect.getState().assertionCalls++;
          else jestMatchers(args[0])[name]?.(expected);
        } catch (error) {
          // The report should quote the spec, and not this file.
          Error.captureStackTrace(error as Error, matcher);
          throw error;
        }
      };
    },
  };
  return Object.assign((...args: unknown[]) => new Proxy(args, matchers), expect);
}
