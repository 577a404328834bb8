module.exports = { preset: '../../../jest.preset.cjs', displayName: 'access-control' };
