const { testMatch } = require('../../jest.preset.cjs');

module.exports = {
  preset: '../../jest.preset.cjs',
  displayName: 'bench',
  roots: ['<rootDir>'],
  testMatch: testMatch.map((pattern) => pattern.replace('/src', '')),
};
