const { cacheDirectory, testTimeout } = require('./jest.preset.cjs');

module.exports = {
  projects: ['<rootDir>/libs/*', '<rootDir>/apps/*'],
  cacheDirectory,
  testTimeout,
  testSequencer: '<rootDir>/tools/jest/long-first.cjs',
  // By default, Jest leaves one core idle. Many specs wait for disks and timers, so use all cores.
  maxWorkers: '100%',
  // A worker keeps the modules of every spec. Collecting a large heap pauses it for seconds.
  workerIdleMemoryLimit: '600MB',
};
