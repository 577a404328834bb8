// `npm run coverage` fails if the quick specs of these libraries reach less of them, in percent.
const { join } = require('node:path');
const preset = require('../../jest.preset.cjs');
const { maxWorkers } = require('../../jest.config.cjs');

const coverageThreshold = {
  'libs/raft/raft-core/src/': { lines: 96, branches: 91 },
  'libs/data/state-machine/src/': { lines: 75, branches: 68 },
  'libs/redis/coordinator/src/': { lines: 68, branches: 72 },
};
const folders = Object.keys(coverageThreshold);

// They form one project, so that the specs of each count for the others too.
module.exports = {
  ...preset,
  maxWorkers,
  rootDir: join(__dirname, '../..'),
  roots: folders,
  testMatch: ['**/*.spec.ts'],
  collectCoverage: true,
  collectCoverageFrom: folders.map((folder) => `${folder}**/*.ts`),
  coverageReporters: ['text-summary', 'html'],
  coverageThreshold,
};
