import { defaultRetention } from '@kiwi/datatypes';
import { storedParameters } from '../../parameters/redis-parameters.ts';
import type { StoredParameter } from '../../parameters/redis-parameters.ts';
import { prolongEveryMs } from '../../replication/downstream-replicas.ts';
import type { ServerContext, Services } from '../../session/server-context.ts';
import { redisMode } from './server-info.ts';

/** A parameter of CONFIG GET and, if it has `parse`, of CONFIG SET. */
export interface ConfigParameter extends Pick<StoredParameter, 'name' | 'parse'> {
  get(context: ServerContext): string;
  /**
   * Why the value never changes, although Redis can change it. CONFIG SET accepts only this value.
   */
  readonly because?: string | undefined;
}

const pingPeriod = String(prolongEveryMs / 1000);

/**
 * Parameters that Redis can change but that have a constant value in Kiwi, with the reason. CONFIG
 * SET accepts this value, because scripts and tools for Redis often set it at the start.
 */
const constants: readonly (readonly [because: string, values: Readonly<Record<string, string>>])[] =
  [
    ['Kiwi always writes to its log', { appendonly: 'yes' }],
    ['Kiwi always syncs its log before it replies', { appendfsync: 'always' }],
    ['Kiwi logs each write and decides itself when to make a checkpoint', { save: '' }],
    ['a failed checkpoint does not stop writes', { 'stop-writes-on-bgsave-error': 'no' }],
    [
      'Kiwi acknowledges a write when a majority has it',
      { 'min-replicas-to-write': '0', 'min-slaves-to-write': '0' },
    ],
    ['a result of search is complete, or an error', { 'search-on-timeout': 'fail' }],
    ['a prefix in a query may have any length', { 'search-min-prefix': '1' }],
    ['queries run in slices between other commands', { 'search-workers': '0' }],
    ['Node.js arranges the memory', { activedefrag: 'no' }],
    [
      'the garbage collector frees large values in the background',
      {
        'lazyfree-lazy-eviction': 'yes',
        'lazyfree-lazy-expire': 'yes',
        'lazyfree-lazy-server-del': 'yes',
        'lazyfree-lazy-user-del': 'yes',
        'lazyfree-lazy-user-flush': 'yes',
      },
    ],
    [
      'all members must use the same value; XCFGSET changes it for one stream',
      {
        'stream-idmp-duration': String(defaultRetention.seconds),
        'stream-idmp-maxsize': String(defaultRetention.recordsPerProducer),
      },
    ],
    [
      'each PING to replicas is an entry of the log',
      { 'repl-ping-replica-period': pingPeriod, 'repl-ping-slave-period': pingPeriod },
    ],
  ];

/** Parameters that neither server can change while it runs. */
const immutable: Readonly<Record<string, string>> = {
  daemonize: 'no',
  logfile: '',
  pidfile: '',
  supervised: 'no',
  'syslog-enabled': 'no',
};

/** Redis refuses even the present value of these. */
export const immutableInRedis: ReadonlySet<string> = new Set([
  ...Object.keys(immutable),
  'aclfile',
  'cluster-enabled',
  'databases',
  'enable-debug-command',
  'replicaof',
  'slaveof',
  'unixsocket',
  'unixsocketperm',
]);

const readAgain = (key: string): string =>
  `Kiwi reads the file of tls.${key} again when it changes; put the new content there`;

/** Scripts that renew a certificate set its files again, to make Redis read them. */
const tlsReasons: Readonly<Record<string, string>> = {
  'tls-cert-file': readAgain('certificate'),
  'tls-key-file': readAgain('key'),
  'tls-ca-cert-file': readAgain('ca'),
  'tls-port': 'Kiwi opens its ports when it starts',
};

function followedAddress({ coordinator }: Services<'coordinator'>): string {
  const { state } = coordinator.stateMachine.followed;
  return state === null ? '' : `${state.host} ${state.port}`;
}

function fixed(values: Readonly<Record<string, string>>, because?: string): ConfigParameter[] {
  return Object.entries(values).map(([name, value]) => ({ name, get: () => value, because }));
}

const configParameters: ConfigParameter[] = [
  ...storedParameters.map((one): ConfigParameter => ({
    ...one,
    get: (context) => one.show(context.settings),
    because: tlsReasons[one.name],
  })),
  ...constants.flatMap(([because, values]) => fixed(values, because)),
  ...fixed(immutable),
  { name: 'bind', get: ({ settings }) => [settings.binding, ...settings.extraBindings].join(' ') },
  { name: 'cluster-enabled', get: (context) => (redisMode(context) === 'cluster' ? 'yes' : 'no') },
  { name: 'databases', get: (context) => String(context.keyspace.databases.length) },
  { name: 'dir', get: (context) => context.settings.dataDirectory },
  ...['replicaof', 'slaveof'].map((name) => ({ name, get: followedAddress })),
];
configParameters.sort((a, b) => (a.name < b.name ? -1 : 1));

/** All parameters. Those of Raft come last, and only a restart of the node changes them. */
export function parametersOf({ node }: Services<'node'>): readonly ConfigParameter[] {
  const raft = fixed(node.raftParameters).map((one) => ({ ...one, name: `raft.${one.name}` }));
  return [...configParameters, ...raft];
}
