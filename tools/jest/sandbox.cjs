// Prepares Jest's own sandbox, in which `npx jest` runs each spec.
const { runInThisContext } = require('node:vm');
const { configureGlobal } = require('fast-check');

configureGlobal({ seed: Number(process.env.TEST_SEED ?? 1) });

// The sandbox has classes of its own, so an error of node:fs would be no `Error` in it.
const isInstance = Function.prototype[Symbol.hasInstance];
for (const inner of [Error, RangeError, SyntaxError, TypeError, Promise]) {
  const outer = runInThisContext(inner.name);
  Object.defineProperty(inner, Symbol.hasInstance, {
    value(value) {
      return isInstance.call(this, value) || (this === inner && value instanceof outer);
    },
  });
}
