const { availableParallelism } = require('node:os');
const { cacheDirectory, testTimeout } = require('./jest.preset.cjs');

const isQuick = process.env.TEST_TIER === 'quick';

// The workers inherit these flags. V8 would otherwise shrink their heaps whenever a spec waits.
if (isQuick) {
  process.execArgv.push(
    '--min-semi-space-size=64',
    '--initial-old-space-size=1000',
    '--no-memory-reducer',
  );
}

module.exports = {
  projects: ['<rootDir>/{apps/*,libs/kernel,libs/*/*,tools/bench}/jest.config.cjs'],
  cacheDirectory,
  testTimeout,
  reporters: ['default', '<rootDir>/tools/jest/skips.cjs'],
  maxWorkers: availableParallelism(),
  // A worker keeps the modules of every spec. Collecting a large heap pauses it for seconds,
  // which disturbs the slow specs. But a new worker has to load and optimize the libraries again.
  workerIdleMemoryLimit: isQuick ? '1200MB' : '600MB',
};
