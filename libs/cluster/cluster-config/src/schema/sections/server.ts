import { hostPattern, hostText, optionalHostPattern } from '../host-pattern.ts';
import { mebibyte } from '../mebibyte.ts';
import type { Setting } from '../setting.ts';

/**
 * The longest string of Node.js 20 (`buffer.constants.MAX_STRING_LENGTH`), 24 bytes short of the
 * 512 MB of Redis.
 */
export const stringBytesMax = 0x1fff_ffe8;

export const serverSettings: readonly Setting[] = [
  {
    section: 'server',
    key: 'port',
    type: 'integer',
    default: 7379,
    min: 0,
    max: 65535,
    redisName: 'port',
    doc:
      'The TCP port for Redis clients. Raft and the admin API share it unless they have ports ' +
      "of their own. In cluster mode, the default is the port of this node's entry in " +
      'cluster.members. 0 takes any free port, for a standalone node only.',
  },
  {
    section: 'server',
    key: 'binding',
    type: 'string',
    default: '127.0.0.1',
    pattern: hostPattern,
    patternText: hostText,
    shortFlag: 'binding',
    redisName: 'bind',
    synonyms: ['host', 'hostname', 'address', 'ip', 'listen'],
    doc: 'The host name or address to listen on. "0.0.0.0" or "::" listens on all interfaces.',
  },
  {
    section: 'server',
    key: 'extra_bindings',
    type: 'list',
    default: [],
    doc:
      'Further addresses to listen on, wherever server.binding applies. The node skips an address ' +
      'that begins with "-" if the machine does not have it. A flag or variable that overrides ' +
      'server.binding of the file also drops these.',
  },
  {
    section: 'server',
    key: 'tcp',
    type: 'boolean',
    default: true,
    doc:
      'false: the node does not open server.port, and Redis clients use server.unix_socket. This ' +
      'is for a standalone node with one shard.',
  },
  {
    section: 'server',
    key: 'raft_port',
    type: 'integer',
    default: 0,
    min: 0,
    max: 65535,
    doc:
      'A separate port for gRPC: the traffic between the members, and the gRPC admin API. ' +
      'server.port then no longer serves it. 0 shares server.port.',
  },
  {
    section: 'server',
    key: 'raft_binding',
    type: 'string',
    default: '',
    pattern: optionalHostPattern,
    patternText: hostText,
    doc: 'The address to listen on for server.raft_port. An empty value means server.binding.',
  },
  {
    section: 'server',
    key: 'admin_port',
    type: 'integer',
    default: 0,
    min: 0,
    max: 65535,
    doc: 'A separate port for HTTP. server.port then no longer serves it. 0 shares server.port.',
  },
  {
    section: 'server',
    key: 'admin_binding',
    type: 'string',
    default: '',
    pattern: optionalHostPattern,
    patternText: hostText,
    doc: 'The address to listen on for server.admin_port. An empty value means server.binding.',
  },
  {
    section: 'server',
    key: 'cluster_port',
    type: 'integer',
    default: -1,
    min: -1,
    max: 65535,
    doc:
      'With shards, cluster clients are sent to this port. It serves one shard, as in mode ' +
      '"redirect", so that they list each key once. 0 opens none. -1 takes server.port + 10000, ' +
      'or server.port - 10000 if the sum exceeds 32767. It opens none in mode "redirect", with a ' +
      'mapped cluster.announce_port, or for data that an earlier release created.',
  },
  {
    section: 'server',
    key: 'replica_port',
    type: 'integer',
    default: -1,
    min: -1,
    max: 65535,
    doc:
      'Sentinel clients that ask for a replica are sent to this port. It serves all keys, refuses ' +
      'writes and reports the role of a replica. 0 opens none. -1 takes server.port + 20000, or ' +
      'server.port - 20000 if there is no such port. It opens none on a standalone node, with a ' +
      'mapped cluster.announce_port, or for data that an earlier release created.',
  },
  {
    section: 'server',
    key: 'host_names',
    type: 'list',
    default: [],
    doc:
      'The names by which HTTP clients reach this node. Besides them, the node accepts addresses, ' +
      '"localhost", its own host in cluster.members, and cluster.announce_host. This keeps web ' +
      'pages from using a browser to reach it. Health checks and metrics accept any name.',
  },
  {
    section: 'server',
    key: 'public_metrics',
    type: 'boolean',
    default: true,
    doc: 'Whether /metrics and the gRPC method Metrics need no password.',
  },
  {
    section: 'server',
    key: 'grpc_reflection',
    type: 'boolean',
    default: true,
    doc:
      'Whether gRPC clients can ask for the services of this node and their messages, as grpcurl ' +
      'does.',
  },
  {
    section: 'server',
    key: 'protected_mode',
    type: 'choice',
    default: 'auto',
    choices: ['auto', 'yes', 'no'],
    redisName: 'protected-mode',
    redisChoices: { true: 'yes', false: 'no' },
    doc:
      'Whether a node without a password serves only clients on its own machine. Other members ' +
      'always reach it. "auto" means "yes", except for data of a release that had no protected ' +
      'mode. Such a node stays open, and warns at each start.',
  },
  {
    section: 'server',
    key: 'requirepass',
    type: 'string',
    default: '',
    secret: true,
    redisName: 'requirepass',
    synonyms: ['password', 'passwd', 'pass', 'auth'],
    doc:
      'The password that clients send with AUTH, and over HTTP and gRPC as that of the user ' +
      '"default". An empty value asks for none. Set it in the file or the environment, since ' +
      'process lists show flags. Members use it to ask each other for changes to the cluster, so ' +
      'set the same on all nodes.',
  },
  {
    section: 'server',
    key: 'masterauth',
    type: 'string',
    default: '',
    secret: true,
    redisName: 'masterauth',
    valkeyName: 'primaryauth',
    doc:
      'The password for a Redis that the cluster follows after REPLICAOF. Any node may become the ' +
      'leader, which connects to it, so set the same on all nodes.',
  },
  {
    section: 'server',
    key: 'masteruser',
    type: 'string',
    default: '',
    redisName: 'masteruser',
    valkeyName: 'primaryuser',
    doc: 'The user for a Redis that the cluster follows. An empty value means "default".',
  },
  {
    section: 'server',
    key: 'skip_unsupported',
    type: 'boolean',
    default: false,
    redisName: 'kiwi-skip-unsupported',
    doc:
      'Whether the cluster follows a Redis without the keys of types that Kiwi lacks, such as ' +
      'arrays and time series. Otherwise the first such key halts the link. Any node may become ' +
      'the leader, which decides this, so set the same on all nodes.',
  },
  {
    section: 'server',
    key: 'acl_file',
    type: 'string',
    default: '',
    redisName: 'aclfile',
    doc:
      'A file with users, which must exist. They become the users of a cluster that has none. They ' +
      'also replace the users of the cluster at ACL LOAD, and when the node starts with a file ' +
      'that has changed. ACL SAVE writes the file.',
  },
  {
    section: 'server',
    key: 'users',
    type: 'list',
    default: [],
    hasLines: true,
    secret: true,
    doc:
      'Users, instead of server.acl_file. Each entry is a name with its rules, such as ' +
      '"app on >password ~app:* +@all". In a redis.conf, each line `user` adds one.',
  },
  {
    section: 'server',
    key: 'acl_pubsub_default',
    type: 'choice',
    default: 'resetchannels',
    choices: ['resetchannels', 'allchannels'],
    redisName: 'acl-pubsub-default',
    doc: 'Whether a new user may use no channel or all channels, until its rules say otherwise.',
  },
  {
    section: 'server',
    key: 'renamed_commands',
    type: 'list',
    default: [],
    hasLines: true,
    secret: true,
    doc:
      'Commands that the clients of this node know by another name, such as "CONFIG settings", or ' +
      'not at all, such as "FLUSHALL". Scripts cannot call them by either name. In a redis.conf, ' +
      'each line `rename-command` adds one. Set the same on all nodes.',
  },
  {
    section: 'server',
    key: 'maxclients',
    type: 'integer',
    default: 10_000,
    min: 1,
    max: 1_000_000,
    redisName: 'maxclients',
    doc:
      'The number of clients that can be connected at the same time. Further clients get an ' +
      'error, and the node closes their connection. The node accepts fewer clients if it may ' +
      'not open that many files.',
  },
  {
    section: 'server',
    key: 'mode',
    type: 'choice',
    default: 'proxy',
    choices: ['proxy', 'redirect'],
    redisName: 'kiwi-mode',
    doc:
      '"proxy": every node serves every command. "redirect": followers answer -MOVED with the ' +
      'address of the leader, as cluster clients expect.',
  },
  {
    section: 'server',
    key: 'cross_slot',
    type: 'choice',
    default: 'divide',
    choices: ['divide', 'divide-multi', 'refuse'],
    redisName: 'kiwi-cross-slot',
    doc:
      'What a cluster with shards does when the keys of MGET, MSET, DEL, UNLINK, EXISTS, TOUCH ' +
      'or JSON.MGET are in several slots. "divide": each shard runs its part, so the command is ' +
      'atomic only within a shard. "divide-multi": the same also for a transaction without ' +
      'WATCH that only sets, only deletes or only tests keys, as Keyv and django-redis send. ' +
      '"refuse": the client gets -CROSSSLOT.',
  },
  {
    section: 'server',
    key: 'read_mode',
    type: 'choice',
    default: 'read_index',
    choices: ['read_index', 'lease'],
    doc:
      'How the leader keeps reads linearizable. "read_index": it asks a majority once per batch ' +
      'of reads (Raft thesis, section 6.4). "lease": it answers at once, because a majority has ' +
      'promised to elect nobody else for a while. All nodes need the same read_mode and the ' +
      'same election time-outs; stop all of them before you change one of these. "lease" also ' +
      'needs monotonic clocks that run within 5 % of true time, even when a virtual machine is ' +
      'suspended or moved. With "lease", a failover always takes the whole election time-out.',
  },
  {
    section: 'server',
    key: 'request_timeout_ms',
    type: 'integer',
    default: 10_000,
    min: 100,
    max: 3_600_000,
    unit: 'ms',
    doc:
      'How long a command waits for a leader and for its commit. Then the client gets an error. ' +
      'The time does not run while earlier writes of the node are being committed, or while a ' +
      'slow command delays everybody.',
  },
  {
    section: 'server',
    key: 'tcp_keepalive_s',
    type: 'integer',
    default: 300,
    min: 0,
    max: 86_400,
    unit: 's',
    redisName: 'tcp-keepalive',
    doc:
      'The idle time after which the kernel checks whether a client is still there. 0 turns the ' +
      'check off.',
  },
  {
    section: 'server',
    key: 'query_buffer_bytes_max',
    type: 'integer',
    default: 1024 * mebibyte,
    min: mebibyte,
    max: 4096 * mebibyte,
    unit: 'bytes',
    redisName: 'client-query-buffer-limit',
    doc:
      'How many bytes a client can send before the node has executed them. Beyond that, the ' +
      'node closes the connection. It refuses a transaction whose commands are larger.',
  },
  {
    section: 'server',
    key: 'output_buffer_bytes_max',
    type: 'integer',
    default: 1024 * mebibyte,
    min: mebibyte,
    max: 4096 * mebibyte,
    unit: 'bytes',
    doc:
      'How many bytes of replies a client can leave unread. Beyond that, the node closes the ' +
      'connection. Long before, the next reads of this client wait. Subscribers have other ' +
      'limits: CONFIG SET client-output-buffer-limit.',
  },
  {
    section: 'server',
    key: 'maxmemory_bytes',
    type: 'integer',
    default: 0,
    min: 0,
    max: Number.MAX_SAFE_INTEGER,
    unit: 'bytes',
    redisName: 'maxmemory',
    synonyms: ['memory', 'memory-limit'],
    doc:
      'The estimated memory that keys and values can use together. Beyond that, the node refuses ' +
      'commands that need memory, or evicts keys. 0 allows as much as the smallest member can hold; ' +
      'each node logs its own limits at the start, and --max-old-space-size of Node.js raises them. ' +
      'The value of the leader counts for the cluster, so set the same value on all nodes.',
  },
  {
    section: 'server',
    key: 'maxmemory_policy',
    type: 'choice',
    default: 'noeviction',
    choices: [
      'volatile-lru',
      'volatile-lfu',
      'volatile-random',
      'volatile-ttl',
      'allkeys-lru',
      'allkeys-lfu',
      'allkeys-random',
      'noeviction',
    ],
    redisName: 'maxmemory-policy',
    doc:
      'Which keys the leader evicts when maxmemory_bytes is reached. "volatile" means keys with ' +
      'an expiry time, "allkeys" all keys. "lru" evicts the least recently used, "lfu" the ' +
      'least frequently used, "random" any, and "ttl" the next to expire. The leader counts all ' +
      'writes, and the reads of its own clients. All nodes delete the same keys.',
  },
  {
    section: 'server',
    key: 'maxmemory_samples',
    type: 'integer',
    default: 5,
    min: 1,
    max: 64,
    redisName: 'maxmemory-samples',
    doc: 'How many keys the leader compares to evict one.',
  },
  {
    section: 'server',
    key: 'lfu_log_factor',
    type: 'integer',
    default: 10,
    min: 0,
    max: 2_147_483_647,
    redisName: 'lfu-log-factor',
    doc:
      'How slowly the access counter of a key rises. With 10, it reaches its maximum of 255 ' +
      'after a million accesses.',
  },
  {
    section: 'server',
    key: 'lfu_decay_time_minutes',
    type: 'integer',
    default: 1,
    min: 0,
    max: 2_147_483_647,
    unit: 'minutes',
    redisName: 'lfu-decay-time',
    doc:
      'The time without an access after which the access counter of a key falls by one. With 0, ' +
      'it never falls.',
  },
  {
    section: 'server',
    key: 'proto_max_bulk_bytes',
    type: 'integer',
    default: stringBytesMax,
    min: mebibyte,
    // Accepts the default of Redis, although its last 24 bytes have no effect.
    max: 512 * mebibyte,
    unit: 'bytes',
    redisName: 'proto-max-bulk-len',
    doc:
      'The longest single argument of a command. The limit is the 512 MB of Redis, less 24 ' +
      'bytes that a string of Node.js cannot hold.',
  },
  {
    section: 'server',
    key: 'unix_socket',
    type: 'string',
    default: '',
    redisName: 'unixsocket',
    doc:
      'The path of a Unix socket for Redis clients on the same machine, in addition to the ' +
      'port. An empty value creates none. The node replaces an old socket at this path, but no ' +
      'other file.',
  },
  {
    section: 'server',
    key: 'unix_socket_permissions',
    type: 'string',
    default: '700',
    pattern: /^(?:0|0?[0-7]{3})$/,
    patternText: 'three octal digits',
    redisName: 'unixsocketperm',
    doc: 'The permissions of the Unix socket. As in Redis, 0 means the default.',
  },
  {
    section: 'server',
    key: 'readonly_max_age_ms',
    type: 'integer',
    default: 0,
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    redisName: 'kiwi-readonly-max-age-ms',
    doc:
      'How old the data can be that a client reads after READONLY. The node answers at once if ' +
      'it knows that its data is younger. Otherwise it asks the leader first, and the read is ' +
      'never stale. With 0, it always asks.',
  },
  {
    section: 'server',
    key: 'sentinel_name',
    type: 'string',
    default: 'mymaster',
    pattern: /^[^ ]{1,255}$/,
    patternText: 'a name without spaces',
    doc:
      'The name of the master for Sentinel clients that read it from SENTINEL MASTERS, as ' +
      'redis-py does. Others can use any name.',
  },
  {
    section: 'server',
    key: 'enable_debug_command',
    type: 'choice',
    default: 'no',
    choices: ['no', 'local', 'yes'],
    redisName: 'enable-debug-command',
    doc:
      'Who can use DEBUG: nobody, clients on the same machine, or everybody. It is for tests, ' +
      'and some of it stops the node for a while.',
  },
];
