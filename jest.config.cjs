const { availableParallelism } = require('node:os');
const { cacheDirectory, testTimeout } = require('./jest.preset.cjs');

module.exports = {
  projects: ['<rootDir>/{apps/*,libs/kernel,libs/*/*}/jest.config.cjs'],
  cacheDirectory,
  testTimeout,
  reporters: ['default', '<rootDir>/tools/jest/skips.cjs'],
  // Slow specs often wait, so every two cores have room for a third worker.
  maxWorkers: Math.floor(availableParallelism() * (process.env.TEST_TIER === 'slow' ? 1.5 : 1)),
  // A worker keeps the modules of every spec. Collecting a large heap pauses it for seconds.
  workerIdleMemoryLimit: '600MB',
};
