module.exports = { preset: '../../../jest.preset.cjs', displayName: 'machine-simulation' };
