/** Directives of redis.conf that Kiwi has no setting for, with what Kiwi does or offers instead. */
export interface OtherDirectives {
  /** `*` stands for the rest of a name. */
  readonly names: readonly string[];
  readonly instead: string;
  /** Values that request nothing that Kiwi lacks. */
  readonly harmless?: RegExp;
  /**
   * The node refuses to start, because without the directive it would not do what the user relies
   * on.
   */
  readonly isRefused?: true;
}

const empty = /^$/;
const no = /^no$/i;

/**
 * The entries have the order of the documentation. The first entry that matches a directive
 * applies.
 */
export const otherDirectives: readonly OtherDirectives[] = [
  {
    names: ['include'],
    instead: 'Kiwi reads one file; copy the directives into it',
    isRefused: true,
  },
  {
    names: ['tls-auth-clients-user'],
    instead: 'A certificate selects no user in Kiwi; give the user a password, and use AUTH',
    harmless: /^off$/i,
    isRefused: true,
  },
  {
    names: ['unixsocketgroup'],
    instead:
      'Kiwi does not change the group of its socket; put the socket into a directory that has ' +
      'this group and the setgid bit',
    harmless: empty,
    isRefused: true,
  },
  {
    names: ['bind-source-addr'],
    instead: 'Kiwi lets the system choose the address of outgoing connections; set a route',
    harmless: empty,
    isRefused: true,
  },
  {
    names: ['socket-mark-id'],
    instead: 'Kiwi does not mark its packets; let the firewall match its user or its ports',
    harmless: /^0$/,
    isRefused: true,
  },
  {
    names: ['loadmodule'],
    instead: 'Kiwi loads no modules',
    isRefused: true,
  },
  {
    names: ['replicaof', 'slaveof'],
    instead:
      'Kiwi replicates within its own cluster; set `cluster.members`. To follow a Redis, run the ' +
      'command REPLICAOF on the running cluster',
    harmless: /^(|no one)$/i,
    isRefused: true,
  },
  {
    names: ['sentinel'],
    instead: 'Kiwi elects its leader without Sentinel; clients connect to any node',
    isRefused: true,
  },
  {
    names: ['databases'],
    instead: 'Kiwi has 16 databases',
    harmless: /^([1-9]|1[0-6])$/,
    isRefused: true,
  },
  {
    names: ['appendonly'],
    instead: 'Kiwi always writes to its log',
    harmless: /^yes$/i,
  },
  {
    names: ['appendfsync'],
    instead: 'Kiwi always syncs its log before it replies',
    harmless: /^always$/i,
  },
  {
    names: ['dbfilename', 'appendfilename', 'appenddirname'],
    instead: 'Kiwi does not load files of Redis; it has its own format',
    harmless: /^(dump\.rdb|appendonly\.aof|appendonlydir)$/,
  },
  {
    names: ['daemonize'],
    instead: 'Kiwi stays in the foreground; let a service manager start it',
    harmless: no,
  },
  { names: ['pidfile'], instead: 'Kiwi writes no such file', harmless: empty },
  {
    names: ['logfile'],
    instead: 'Kiwi logs to its standard output',
    harmless: /^(|\/dev\/stdout)$/,
  },
  { names: ['syslog-enabled'], instead: 'Kiwi logs to its standard output', harmless: no },
  {
    names: ['cluster-node-timeout'],
    instead: '`cluster.election_timeout_min_ms` is the time after which a leader is replaced',
  },
  {
    names: ['cluster-port', 'cluster-announce-bus-port'],
    instead: '`server.raft_port` is the port for the other members',
    harmless: /^0$/,
  },
  {
    names: ['cluster-announce-hostname', 'cluster-announce-client-ipv*'],
    instead: '`cluster.announce_host` takes names and addresses',
    harmless: empty,
  },
  {
    names: ['cluster-announce-tls-port', 'cluster-announce-client-*port'],
    instead: '`cluster.announce_port` is the port that clients get, with and without TLS',
    harmless: /^0$/,
  },
  {
    names: ['min-replicas-to-write', 'min-slaves-to-write'],
    instead: 'Kiwi acknowledges a write when a majority of its members has it',
    harmless: /^0$/,
  },
  {
    names: ['hide-user-data-from-log'],
    instead: 'The log of Kiwi has no passwords, but it may name users and keys',
    harmless: no,
  },
  { names: ['rdma-port'], instead: 'Kiwi has no RDMA', harmless: /^0$/ },
  {
    names: ['import-mode'],
    instead: 'Kiwi always expires keys; `kiwi import` copies data into it',
    harmless: no,
  },
  {
    // Kiwi keeps no TLS sessions, reads changed certificates by itself, has no modules, and lets
    // no client change its paths.
    names: [
      'tls-session-*',
      'tls-auto-reload-interval',
      'enable-module-command',
      'enable-protected-configs',
    ],
    instead: '',
  },
  {
    // Redis 8 ignores these too.
    names: [
      'list-max-ziplist-entries',
      'list-max-ziplist-value',
      'lua-replicate-commands',
      'io-threads-do-reads',
    ],
    instead: '',
  },
  {
    // How Redis saves, replicates and schedules. Kiwi does this in other ways.
    names: [
      'save',
      'rdbcompression',
      'rdbchecksum',
      'rdb-del-sync-files',
      'rdb-save-incremental-fsync',
      'stop-writes-on-bgsave-error',
      'sanitize-dump-payload',
      'rdb-version-check',
      'aof-load-truncated',
      'aof-load-corrupt-tail-max-size',
      'aof-use-rdb-preamble',
      'aof-timestamp-enabled',
      'aof-rewrite-incremental-fsync',
      'aof-disable-auto-gc',
      'auto-aof-rewrite-percentage',
      'auto-aof-rewrite-min-size',
      'no-appendfsync-on-rewrite',
      'repl-*',
      'replica-*',
      'slave-*',
      'min-replicas-max-lag',
      'min-slaves-max-lag',
      'dual-channel-replication-enabled',
      'propagation-error-behavior',
      'cluster-config-file',
      'cluster-allow-*',
      'cluster-link-sendbuf-limit',
      'cluster-migration-barrier',
      'cluster-preferred-endpoint-type',
      'cluster-replica-*',
      'cluster-require-full-coverage',
      'cluster-slave-*',
      'cluster-announce-human-nodename',
      'cluster-blacklist-ttl',
      'cluster-compatibility-sample-ratio',
      'cluster-config-save-behavior',
      'cluster-databases',
      'cluster-manual-failover-timeout',
      'cluster-slot-*',
      'slot-migration-*',
      'availability-zone',
      'acllog-max-len',
      'lazyfree-*',
      'activerehashing',
      'activedefrag',
      'active-defrag-*',
      'active-expire-effort',
      'maxmemory-eviction-tenacity',
      'hz',
      'dynamic-hz',
      'lookahead',
      'prefetch-batch-max-size',
      '*cpulist',
      'list-compress-depth',
      'stream-node-max-bytes',
      'stream-node-max-entries',
      'hll-sparse-max-bytes',
      'stream-idmp-*',
      'array-*',
      'vset-*',
      'key-memory-histograms',
      'hash-seed',
      'commandlog-large-*',
      'commandlog-*-larger-than',
      'extended-redis-compatibility',
      'events-per-io-thread',
      'min-io-threads-avoid-copy-reply',
      'mptcp',
      'rdma-*',
      'log-timestamp-format',
      'shutdown-timeout',
      'shutdown-on-sigint',
      'shutdown-on-sigterm',
      'supervised',
      'tcp-backlog',
      'max-new-connections-per-cycle',
      'max-new-tls-connections-per-cycle',
      'syslog-facility',
      'syslog-ident',
      'crash-log-enabled',
      'crash-memcheck-enabled',
      'always-show-logo',
      'set-proc-title',
      'proc-title-template',
      'locale-collate',
      'oom-score-adj',
      'oom-score-adj-values',
      'disable-thp',
      'jemalloc-bg-thread',
      'ignore-warnings',
    ],
    instead: '',
  },
];

export function findOtherDirective(name: string): OtherDirectives | undefined {
  return otherDirectives.find(({ names }) => names.some((pattern) => matches(pattern, name)));
}

function matches(pattern: string, name: string): boolean {
  const [start = '', end] = pattern.split('*');
  if (end === undefined) return name === pattern;
  return name.length >= start.length + end.length && name.startsWith(start) && name.endsWith(end);
}
