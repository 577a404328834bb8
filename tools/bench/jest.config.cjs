const { testMatch, transform } = require('../../jest.preset.cjs');

module.exports = {
  preset: '../../jest.preset.cjs',
  displayName: 'bench',
  roots: ['<rootDir>'],
  testMatch: testMatch.map((pattern) => pattern.replace('/src', '')),
  // `npx jest` needs CommonJS of the benchmarks too.
  transform: { 'tools.bench.+\\.mjs$': Object.values(transform)[0] },
};
