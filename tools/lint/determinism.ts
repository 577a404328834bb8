import type { OxlintOverride } from 'oxlint';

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

/** Where code has no clock, randomness or I/O except what is injected. */
export const determinism: OxlintOverride[] = [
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
    excludeFiles: [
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
      'libs/operation/console/src/browser/**',
      'libs/operation/console/src/{page-files,page-routes}.ts',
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
    excludeFiles: ['**/*.spec.ts', '**/src/{soak,mutants,testing}/**', '**/time/scheduler.ts'],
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
    excludeFiles: [
      '**/*.spec.ts',
      'libs/**/src/testing/**',
      'libs/raft/raft-core/src/system/**',
      'libs/data/scripting/src/node/**',
      // It loads a library on first use.
      'libs/data/search/src/text/snowball.ts',
    ],
    rules: {
      'no-restricted-properties': ['error', ...clockAndRandomness],
      'no-restricted-globals': ['error', ...timers],
      'no-restricted-imports': [
        'error',
        {
          paths: [{ name: 'node:zlib', allowImportNames: ['crc32'] }],
          patterns: [
            {
              group: ['node:*', 'node:*/**', '!node:buffer', '!node:zlib'],
              message: 'This layer does no I/O.',
            },
          ],
        },
      ],
    },
  },
];
