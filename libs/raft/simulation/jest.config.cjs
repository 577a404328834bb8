module.exports = { preset: '../../../jest.preset.cjs', displayName: 'simulation' };
