const { availableParallelism } = require('node:os');
const { cacheDirectory, testTimeout } = require('./jest.preset.cjs');

module.exports = {
  projects: ['<rootDir>/{apps/*,libs/kernel,libs/*/*}/jest.config.cjs'],
  cacheDirectory,
  testTimeout,
  reporters: ['default', '<rootDir>/tools/jest/skips.cjs'],
  testSequencer: '<rootDir>/tools/jest/long-first.cjs',
  // Many specs wait for timers. With one worker per core, a fifth of the time would be idle.
  maxWorkers: availableParallelism() + 1,
  // A worker keeps the modules of every spec. Collecting a large heap pauses it for seconds.
  workerIdleMemoryLimit: '600MB',
};
