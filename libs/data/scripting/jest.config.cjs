module.exports = { preset: '../../../jest.preset.cjs', displayName: 'scripting' };
