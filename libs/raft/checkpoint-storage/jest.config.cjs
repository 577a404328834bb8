module.exports = { preset: '../../../jest.preset.cjs', displayName: 'checkpoint-storage' };
