const hasSymbols = (object) => Object.getOwnPropertySymbols(object).length > 0;

/** Whether both are the same plain data. False only means that Jest has to decide. */
function isSameData(a, b, depth = 0) {
  if (Object.is(a, b)) return true;
  // The limit on the depth ends cycles.
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b || depth > 20) return false;
  const prototype = Object.getPrototypeOf(a);
  if (prototype !== Object.getPrototypeOf(b)) return false;
  if (a instanceof Uint8Array) return Buffer.compare(a, b) === 0;
  if (prototype !== Object.prototype && prototype !== Array.prototype) return false;
  if (a.length !== b.length || hasSymbols(a) || hasSymbols(b)) return false;
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  return (
    keys.length === others.length &&
    keys.every((key, i) => key === others[i] && isSameData(a[key], b[key], depth + 1))
  );
}

const ofNumbers = (holds) => (a, b) =>
  typeof a === 'number' && typeof b === 'number' && holds(a, b);

/** Each of these returns true only if Jest's matcher of that name would pass. */
const shortcuts = new Map([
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
exports.quickExpect = (expect) => {
  const matchers = {
    get(args, name) {
      const holds = shortcuts.get(name);
      if (holds === undefined || args.length !== 1) return expect(...args)[name];
      return function matcher(expected) {
        try {
          if (holds(args[0], expected)) expect.getState().assertionCalls++;
          else expect(args[0])[name](expected);
        } catch (error) {
          // The report should quote the spec, and not this file.
          Error.captureStackTrace(error, matcher);
          throw error;
        }
      };
    },
  };
  return Object.assign((...args) => new Proxy(args, matchers), expect);
};
