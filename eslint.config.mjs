import nx from '@nx/eslint-plugin';

/** A layer may import itself and the layers named after it. */
const layer = (name, ...below) => ({
  sourceTag: `layer:${name}`,
  onlyDependOnLibsWithTags: [name, ...below].map((l) => `layer:${l}`),
});

const clockAndRandomness = [
  { object: 'Date', property: 'now', message: 'Time is injected: see docs/architecture.md.' },
  { object: 'Math', property: 'random', message: 'Randomness is injected.' },
  { object: 'performance', property: 'now', message: 'Time is injected.' },
];
const timers = [
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'performance',
  'fetch',
].map((name) => ({ name, message: 'Timers and I/O are injected: this layer is deterministic.' }));

export default [
  ...nx.configs['flat/base'],
  ...nx.configs['flat/typescript'],
  ...nx.configs['flat/javascript'],
  { ignores: ['**/dist', '**/out-tsc'] },
  {
    files: ['**/*.ts'],
    rules: {
      '@nx/enforce-module-boundaries': [
        'error',
        {
          enforceBuildableLibDependency: true,
          depConstraints: [
            layer('kernel'),
            layer('pure', 'kernel'),
            layer('engine', 'pure', 'kernel'),
            layer('adapter', 'pure', 'kernel'),
            layer('server', 'engine', 'pure', 'kernel'),
            layer('service', 'server', 'adapter', 'engine', 'pure', 'kernel'),
            layer('app', 'service', 'server', 'adapter', 'engine', 'pure', 'kernel'),
            layer('harness', 'app', 'service', 'server', 'adapter', 'engine', 'pure', 'kernel'),
          ],
        },
      ],
      'no-restricted-exports': ['error', { restrictDefaultExports: { direct: true, named: true } }],
      '@typescript-eslint/no-explicit-any': 'error',
      'no-restricted-syntax': [
        'error',
        {
          selector:
            'MemberExpression[object.name=/^(describe|it|test)$/][property.name=/^(skip|only|todo)$/]',
          message: 'Only `needs` of @kiwi/test-needs skips tests, so that each run lists them.',
        },
      ],
    },
  },
  {
    files: ['**/*.{ts,mjs,cjs}'],
    rules: {
      // The formatter wraps code at 100 columns, but not comments.
      'max-len': ['error', { code: 1000, comments: 100, ignoreUrls: true, ignoreStrings: true }],
    },
  },
  {
    // Determinism: the pure core and everything that runs inside apply.
    files: [
      'libs/raft/raft-core/src/**/*.ts',
      'libs/data/datatypes/src/**/*.ts',
      'libs/data/keyspace/src/**/*.ts',
      'libs/data/rdb/src/**/*.ts',
      'libs/cluster/sharding/src/**/*.ts',
      'libs/data/commands/src/**/*.ts',
      'libs/data/scripting/src/**/*.ts',
      'libs/data/state-machine/src/**/*.ts',
      'libs/redis/resp-protocol/src/**/*.ts',
      'libs/data/access-control/src/**/*.ts',
    ],
    ignores: [
      '**/*.spec.ts',
      'libs/**/src/testing/**',
      'libs/raft/raft-core/src/system/**',
      'libs/data/scripting/src/node/**',
    ],
    rules: {
      'no-restricted-properties': ['error', ...clockAndRandomness],
      'no-restricted-globals': ['error', ...timers],
      'no-restricted-imports': [
        'error',
        {
          patterns: [{ group: ['node:*', '!node:buffer'], message: 'This layer does no I/O.' }],
        },
      ],
    },
  },
];
