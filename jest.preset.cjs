const { join } = require('node:path');
const { useTemporaryFolder } = require('./tools/jest/temporary-folder.ts');

useTemporaryFolder();

/** The name of a spec says in which tier it runs. Without a tier, all specs run. */
const tier = process.env.TEST_TIER;

const swcOptions = {
  swcrc: false,
  // Inline maps would triple the text that V8 scans for every spec.
  sourceMaps: true,
  module: { type: 'es6' },
  jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
};

module.exports = {
  testEnvironment: require.resolve('./tools/jest/environment.ts'),
  runtime: require.resolve('./tools/jest/runtime.ts'),
  runner: require.resolve('./tools/jest/runner.ts'),
  reporters: [
    'default',
    require.resolve('./tools/jest/skips.ts'),
    require.resolve('./tools/jest/failures.ts'),
  ],
  transform: { '\\.ts$': [require.resolve('@swc/jest'), swcOptions] },
  // Jest would compile its own extensions to CommonJS. Node.js loads them as they are.
  transformIgnorePatterns: ['/node_modules/', '/tools/jest/'],
  cacheDirectory: join(__dirname, 'node_modules/.cache/jest'),
  // A worker keeps the modules of every spec. Collecting a large heap pauses it for seconds,
  // which disturbs the slow specs. But a new worker has to load and optimize the libraries again.
  workerIdleMemoryLimit: tier === 'quick' ? '1200MB' : '600MB',
  // Fake timers replace the real ones, and Node.js itself needs these.
  fakeTimers: { doNotFake: ['nextTick', 'queueMicrotask'] },
  injectGlobals: false,
  // Only ends tests that hang, also on a starved host. A spec sets no shorter limit.
  testTimeout: 600_000,
  // Jest reads every file below its roots, so they leave out the build.
  roots: ['<rootDir>/src'],
  testMatch: [`<rootDir>/src/**/*${tier === 'slow' ? '.slow' : ''}.spec.ts`],
  testPathIgnorePatterns: ['/node_modules/', ...(tier === 'quick' ? ['[.]slow[.]spec'] : [])],
  coveragePathIgnorePatterns: ['/node_modules/', '/src/(.*/)?testing/'],
};
