import nx from '@nx/eslint-plugin';

/** A layer may import itself and the layers named after it. */
const layer = (name, ...below) => ({
  sourceTag: `layer:${name}`,
  onlyDependOnLibsWithTags: [name, ...below].map((l) => `layer:${l}`),
});

const clockAndRandomness = [
  {
    object: 'Date',
    property: 'now',
    message: 'Time is injected: see docs/internals/architecture.md.',
  },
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

const message = 'A node receives this as part of its World: see docs/internals/architecture.md.';
const outsideGlobals = ['setTimeout', 'setInterval', 'setImmediate', 'performance', 'process'].map(
  (name) => ({ name, message }),
);
const outsideImports = {
  paths: [
    { name: 'node:crypto', importNames: ['randomBytes', 'randomInt', 'randomUUID'], message },
  ],
  patterns: [{ regex: '^node:(fs|timers|os|v8|perf_hooks|worker_threads|child_process)', message }],
};

const restrictedSyntax = [
  {
    selector:
      'MemberExpression[object.name=/^(describe|it|test)$/][property.name=/^(skip|only|todo)$/]',
    message: 'Only `needs` of @kiwi/test-needs skips tests, so that each run lists them.',
  },
  {
    selector:
      ':matches(Program, ExportNamedDeclaration) > VariableDeclaration > VariableDeclarator[id.name="module"]',
    message: '`npx jest` compiles to CommonJS, where this name is taken.',
  },
  {
    selector:
      'ImportDeclaration[source.value="@jest/globals"] ~ * AwaitExpression:not(:function *)',
    message: '`npx jest` compiles to CommonJS, so a spec awaits only in a test or a hook.',
  },
  {
    selector: 'SpreadElement > ObjectExpression',
    message: 'Write the properties in place. The spread of a literal only saves lines.',
  },
  {
    // `:has` is slow, so it comes last.
    selector:
      'ArrayExpression:matches([parent.id.type="ArrayPattern"], [parent.operator="="][parent.left.type="ArrayPattern"]):not(:has(> SpreadElement))',
    message: 'Write one statement for each variable.',
  },
];
const spreadOfArrayLiteral = {
  selector: 'SpreadElement > ArrayExpression',
  message: 'Write the elements in place. The spread of a literal only saves lines.',
};

export default [
  ...nx.configs['flat/base'],
  ...nx.configs['flat/typescript'],
  ...nx.configs['flat/javascript'],
  { ignores: ['**/dist', '**/out-tsc', 'coverage'] },
  // Only rules with type information need these, and they slow the parser down.
  { languageOptions: { parserOptions: { jsDocParsingMode: 'none', preserveNodeMaps: false } } },
  {
    files: ['**/*.ts'],
    rules: {
      '@nx/enforce-module-boundaries': [
        'error',
        {
          enforceBuildableLibDependency: true,
          // A node imports it, but a short command such as `kiwi status` loads it only on demand.
          checkDynamicDependenciesExceptions: ['@kiwi/backup'],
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
      'no-restricted-syntax': ['error', ...restrictedSyntax, spreadOfArrayLiteral],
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
    rules: { 'no-restricted-syntax': ['error', ...restrictedSyntax] },
  },
  {
    files: ['**/*.{ts,mjs,cjs}'],
    rules: {
      // The formatter wraps code at 100 columns, but not comments.
      'max-len': ['error', { code: 1000, comments: 100, ignoreUrls: true, ignoreStrings: true }],
    },
  },
  {
    // A running node reaches the outside only through its `World`, so that it can be simulated.
    files: [
      'apps/kiwi-server/src/{assembly,node-process,shards}/**/*.ts',
      'libs/cluster/{membership,shard-node,shard-transport}/src/**/*.ts',
      'libs/data/checkpoint/src/**/*.ts',
      'libs/node/{admin-api,data-directory,listener}/src/**/*.ts',
      'libs/operation/{console,node-status}/src/**/*.ts',
      'libs/operation/backup/src/copy/**/*.ts',
      'libs/operation/restore/src/backup/**/*.ts',
      'libs/raft/{checkpoint-storage,discovery,raft-transport,replica}/src/**/*.ts',
      'libs/raft/log-storage/src/{log,segments}/**/*.ts',
      'libs/redis/{coordinator,redis-following,redis-search,redis-server,redis-shards}/src/**/*.ts',
    ],
    ignores: [
      '**/*.spec.ts',
      '**/src/testing/**',
      // These are the real world.
      '**/{world,process-world,supervisor-world,serve-supervisor,real-disk,real-network}.ts',
      'libs/node/listener/src/io-threads/**',
      'libs/node/listener/src/busy-probes/answer-busy-probes.ts',
      '**/{direct-writes,node-file-system,node-segment-disk,process-view,system-grpc}.ts',
      'libs/raft/raft-transport/src/busy/{busy-signal-thread,stall-watch,thread-signal-sender}.ts',
      // These name the real world as the default of an option.
      'libs/operation/backup/src/copy/backup.ts',
      '**/{segment-log-storage,transport-options}.ts',
      // These run in a browser or in another process, or read the files of the program itself.
      'libs/operation/console/src/{browser/**,page-files.ts,page-routes.ts}',
      'libs/node/data-directory/src/checkpoint-copy.ts',
      'libs/raft/raft-transport/src/wire/proto-folder.ts',
    ],
    rules: {
      'no-restricted-properties': ['error', ...clockAndRandomness],
      'no-restricted-globals': ['error', ...outsideGlobals],
      'no-restricted-imports': ['error', outsideImports],
    },
  },
  {
    // The same seed must give the same trace.
    files: ['libs/testing/machine-simulation/src/*/**/*.ts'],
    ignores: ['**/*.spec.ts', '**/src/{soak,mutants,testing}/**', '**/time/scheduler.ts'],
    rules: {
      'no-restricted-properties': ['error', ...clockAndRandomness],
      'no-restricted-globals': [
        'error',
        ...outsideGlobals.filter(({ name }) => name !== 'process'),
      ],
      'no-restricted-imports': ['error', outsideImports],
    },
  },
  {
    // Determinism: the pure core and everything that runs inside apply.
    files: [
      'libs/raft/raft-core/src/**/*.ts',
      'libs/data/datatypes/src/**/*.ts',
      'libs/data/keyspace/src/**/*.ts',
      'libs/data/rdb/src/**/*.ts',
      'libs/data/runs/src/**/*.ts',
      'libs/data/search/src/**/*.ts',
      'libs/base/memory/src/**/*.ts',
      'libs/base/wasm/src/**/*.ts',
      'libs/base/sharding/src/**/*.ts',
      'libs/data/commands/src/**/*.ts',
      'libs/data/scripting/src/**/*.ts',
      'libs/data/state-machine/src/**/*.ts',
      'libs/base/resp-protocol/src/**/*.ts',
      'libs/data/access-control/src/**/*.ts',
    ],
    ignores: [
      '**/*.spec.ts',
      'libs/**/src/testing/**',
      'libs/raft/raft-core/src/system/**',
      'libs/data/scripting/src/node/**',
      // It loads a library on first use.
      'libs/data/search/src/text/snowball.ts',
      // It takes the CRC from node:zlib.
      'libs/data/runs/src/format/checksum.ts',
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
