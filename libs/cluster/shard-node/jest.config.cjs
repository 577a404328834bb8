module.exports = { preset: '../../../jest.preset.cjs', displayName: 'shard-node' };
