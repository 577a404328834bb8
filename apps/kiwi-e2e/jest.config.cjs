module.exports = {
  preset: '../../jest.preset.cjs',
  displayName: 'kiwi-e2e',
  setupFilesAfterEnv: ['<rootDir>/src/harness/jest-setup.ts'],
};
