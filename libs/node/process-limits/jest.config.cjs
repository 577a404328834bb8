module.exports = { preset: '../../../jest.preset.cjs', displayName: 'process-limits' };
