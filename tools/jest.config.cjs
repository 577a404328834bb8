const { testMatch } = require('../jest.preset.cjs');

module.exports = {
  preset: '../jest.preset.cjs',
  displayName: 'tools',
  roots: ['<rootDir>'],
  testMatch: testMatch.map((pattern) => pattern.replace('/src', '')),
};
