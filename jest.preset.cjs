const { join } = require('node:path');
const { useTemporaryFolder } = require('./tools/jest/temporary-folder.cjs');

useTemporaryFolder();

/** The name of a spec says in which tier it runs. Without a tier, all specs run. */
const tier = process.env.TEST_TIER;

const compileTo = (type) => [
  require.resolve('@swc/jest'),
  {
    swcrc: false,
    // Inline maps would triple the text that V8 scans for every spec.
    sourceMaps: true,
    module: { type },
    jsc: { parser: { syntax: 'typescript' }, target: 'esnext' },
  },
];

const onlyEsModules = 'cborg|commander|fast-check|robust-predicates|s3mini';

/** Jest loads ES modules only with a flag of Node.js, so `npx jest` gets CommonJS. */
const stockLoader = {
  setupFiles: [require.resolve('./tools/jest/sandbox.cjs')],
  transform: { [`\\.ts$|node_modules.(${onlyEsModules}).+js$`]: compileTo('commonjs') },
  transformIgnorePatterns: [],
  moduleNameMapper: { '^cborg$': join(__dirname, 'node_modules/cborg/cborg.js') },
};

/** `npm test` sets that flag, and runs many specs in less than half the time. */
const sharedLoader = {
  testEnvironment: require.resolve('./tools/jest/environment.cjs'),
  runtime: require.resolve('./tools/jest/runtime.cjs'),
  extensionsToTreatAsEsm: ['.ts'],
  transform: { '\\.ts$': compileTo('es6') },
};

module.exports = {
  ...(process.env.NODE_OPTIONS?.includes('--experimental-vm-modules') ? sharedLoader : stockLoader),
  cacheDirectory: join(__dirname, 'node_modules/.cache/jest'),
  runner: require.resolve('./tools/jest/lanes.cjs'),
  // Specs import the other libraries from their TypeScript sources, never from dist/.
  testEnvironmentOptions: { customExportConditions: ['@kiwi/source', 'node', 'node-addons'] },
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
