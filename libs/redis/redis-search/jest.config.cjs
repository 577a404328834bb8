module.exports = { preset: '../../../jest.preset.cjs', displayName: 'redis-search' };
