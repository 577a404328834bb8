import { defineConfig } from 'oxlint';
import { determinism } from './tools/lint/determinism.ts';

export default defineConfig({
  plugins: ['typescript'],
  jsPlugins: ['./tools/lint/oxlint-plugin.ts'],
  options: { reportUnusedDisableDirectives: 'error' },
  categories: { correctness: 'error' },
  env: { builtin: true, node: true },
  rules: {
    // What ESLint and typescript-eslint recommend beyond that category.
    'no-array-constructor': 'error',
    'no-case-declarations': 'error',
    'no-empty': 'error',
    'no-empty-function': 'error',
    'no-fallthrough': 'error',
    'no-prototype-builtins': 'error',
    'no-regex-spaces': 'error',
    'no-unexpected-multiline': 'error',
    // Without options, it would allow names that begin with `_`.
    'no-unused-vars': ['error', { args: 'after-used' }],
    'no-useless-assignment': 'error',
    'no-var': 'error',
    'prefer-const': 'error',
    'prefer-rest-params': 'error',
    'prefer-spread': 'error',
    'preserve-caught-error': 'error',
    'typescript/adjacent-overload-signatures': 'error',
    'typescript/ban-ts-comment': 'error',
    'typescript/no-empty-interface': 'error',
    'typescript/no-empty-object-type': 'error',
    'typescript/no-explicit-any': 'error',
    'typescript/no-inferrable-types': 'error',
    'typescript/no-namespace': 'error',
    'typescript/no-non-null-assertion': 'error',
    'typescript/no-unnecessary-type-constraint': 'error',
    'typescript/no-unsafe-function-type': 'error',

    'kiwi/comment-width': 'error',

    // The rules that need types run only with `--type-aware`, as in `npm run lint`.
    'typescript/no-floating-promises': 'error',
    // These object to what this code does on purpose, such as `String(reply)` and `[...text]`.
    'typescript/await-thenable': 'off',
    'typescript/no-base-to-string': 'off',
    'typescript/no-meaningless-void-operator': 'off',
    'typescript/no-misused-spread': 'off',
    'typescript/no-useless-default-assignment': 'off',
    'typescript/require-array-sort-compare': 'off',
    'typescript/restrict-template-expressions': 'off',
    'typescript/unbound-method': 'off',
  },
  overrides: [
    {
      files: ['**/*.ts'],
      rules: {
        'kiwi/no-skipped-tests': 'error',
        'kiwi/no-spread-array-literal': 'error',
        'kiwi/no-spread-object-literal': 'error',
        'kiwi/one-variable-per-statement': 'error',
      },
    },
    {
      files: ['**/*.ts'],
      // Other programs load these, and expect a default export.
      excludeFiles: [
        'oxlint.config.ts',
        'tools/check/knip.ts',
        'tools/jest/{environment,failures,runner,runtime,skips}.ts',
        'tools/lint/oxlint-plugin.ts',
      ],
      rules: {
        'no-restricted-exports': [
          'error',
          { restrictDefaultExports: { direct: true, named: true } },
        ],
      },
    },
    {
      // Here, a spread array is one row of test data, or one statement of a WebAssembly program.
      files: [
        '**/*.spec.ts',
        '**/testing/**/*.ts',
        'apps/kiwi-e2e/**/*.ts',
        'libs/data/search/src/vectors/*kernels.ts',
        'libs/data/scripting/src/{wasm,lua}/*.ts',
      ],
      rules: { 'kiwi/no-spread-array-literal': 'off' },
    },
    {
      // The compiler finds these, unless there is a cast. Then the TypeError fails the test.
      files: ['**/*.spec.ts'],
      rules: { 'no-unsafe-optional-chaining': 'off' },
    },
    {
      // node:test awaits its tests itself.
      files: ['examples/testing/*.test.mjs'],
      rules: { 'typescript/no-floating-promises': 'off' },
    },
    ...determinism,
  ],
});
