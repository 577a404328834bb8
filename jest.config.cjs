const { availableParallelism } = require('node:os');
const {
  cacheDirectory,
  reporters,
  testTimeout,
  workerIdleMemoryLimit,
} = require('./jest.preset.cjs');

module.exports = {
  projects: ['<rootDir>/{apps/*,libs/kernel,libs/*/*,tools}/jest.config.cjs'],
  cacheDirectory,
  reporters,
  testTimeout,
  workerIdleMemoryLimit,
  maxWorkers: availableParallelism(),
};
