const { availableParallelism } = require('node:os');
const { cacheDirectory, testTimeout } = require('./jest.preset.cjs');

module.exports = {
  projects: ['<rootDir>/{apps/*,libs/kernel,libs/*/*,tools/bench}/jest.config.cjs'],
  cacheDirectory,
  testTimeout,
  reporters: ['default', '<rootDir>/tools/jest/skips.cjs'],
  maxWorkers: availableParallelism(),
  // A worker keeps the modules of every spec. Collecting a large heap pauses it for seconds,
  // which disturbs the slow specs. But a new worker has to load and optimize the libraries again.
  workerIdleMemoryLimit: process.env.TEST_TIER === 'quick' ? '1200MB' : '600MB',
};
