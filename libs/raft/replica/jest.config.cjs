module.exports = { preset: '../../../jest.preset.cjs', displayName: 'replica' };
