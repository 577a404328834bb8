import { maxmemoryPolicies } from '@kiwi/kernel';
import { hostForm, optionalHostPattern } from '../../member-address.ts';
import {
  boolean,
  bytes,
  choice,
  integer,
  list,
  mebibyte,
  milliseconds,
  text,
} from '../declaration.ts';

/**
 * The longest string of Node.js (`buffer.constants.MAX_STRING_LENGTH`), 24 bytes short of the
 * 512 MB of Redis.
 */
export const stringBytesMax = 0x1fff_ffe8;

const optionalHost = { ...hostForm, pattern: optionalHostPattern };

export const server = {
  port: integer({
    default: 7379,
    range: [0, 65535],
    redisName: 'port',
    config: 'get',
    doc:
      'The main TCP port, for Redis clients. Raft and the admin API share it unless they have ' +
      "their own ports. In cluster mode, it defaults to this node's port in cluster.members. On " +
      'a standalone node, 0 picks a free port.',
  }),
  binding: text({
    default: '127.0.0.1',
    form: hostForm,
    shortFlag: 'binding',
    redisName: 'bind',
    synonyms: ['host', 'hostname', 'address', 'ip', 'listen'],
    doc: 'The host name or address to listen on. "0.0.0.0" or "::" listens on all interfaces.',
  }),
  extraBindings: list({
    doc:
      'Additional addresses to listen on, wherever server.binding applies. An address prefixed ' +
      'with "-" is skipped if the host does not have it. Overriding the file\'s server.binding ' +
      'with a flag or variable also drops these addresses.',
  }),
  tcp: boolean({
    default: true,
    doc:
      'Whether to listen on server.port. If false, Redis clients use server.unix_socket, which ' +
      'requires a standalone node with one shard.',
  }),
  raftPort: integer({
    default: 0,
    range: [0, 65535],
    doc:
      'A separate port for gRPC, which carries Raft traffic and the gRPC admin API. The main ' +
      'port then stops serving gRPC. With 0, gRPC uses server.port.',
  }),
  raftBinding: text({
    form: optionalHost,
    doc: 'The address to listen on for server.raft_port. An empty value means server.binding.',
  }),
  adminPort: integer({
    default: 0,
    range: [0, 65535],
    doc:
      'A separate port for HTTP. The main port then answers no HTTP requests other than health ' +
      'checks. With 0, HTTP uses server.port.',
  }),
  adminBinding: text({
    form: optionalHost,
    doc: 'The address to listen on for server.admin_port. An empty value means server.binding.',
  }),
  clusterPort: integer({
    default: -1,
    range: [-1, 65535],
    doc:
      'The port to which a sharded cluster directs cluster clients. It serves a single shard, ' +
      'as in "redirect" mode, so that these clients list each key once. 0 disables it. -1 means ' +
      'server.port + 10000, or server.port - 10000 if the sum exceeds 32767. With -1, it is ' +
      'disabled in "redirect" mode and behind a port mapping (cluster.announce_port). A node ' +
      'opens it only if cluster.shards is above 1.',
  }),
  replicaPort: integer({
    default: -1,
    range: [-1, 65535],
    doc:
      'The port for clients that read from replicas. It serves all keys, rejects writes and ' +
      'reports the replica role. 0 disables it. -1 means server.port + 20000, or server.port - ' +
      '20000 if the sum is not a valid port. With -1, it is disabled on a standalone node and ' +
      'behind a port mapping (cluster.announce_port).',
  }),
  hostNames: list({
    doc:
      'The host names that HTTP clients may use for this node, in addition to IP addresses, ' +
      '"localhost", its own host in cluster.members, and cluster.announce_host. Other names are ' +
      'rejected, so that websites cannot reach the node through a browser (DNS rebinding). ' +
      'Health checks and metrics accept any name, but metrics then name no feed or index.',
  }),
  publicMetrics: boolean({
    default: true,
    doc: 'Whether /metrics and the gRPC method Metrics are available without a password.',
  }),
  grpcReflection: boolean({
    default: true,
    doc:
      'Whether to enable gRPC reflection, which tools such as grpcurl use to discover services ' +
      'and message types.',
  }),
  protectedMode: choice({
    default: 'yes',
    choices: ['yes', 'no'],
    redisName: 'protected-mode',
    config: 'set',
    redisChoices: { true: 'yes', false: 'no' },
    doc: 'Whether a node without a password rejects remote clients. Other members can always connect.',
  }),
  requirepass: text({
    secret: true,
    redisName: 'requirepass',
    config: 'set',
    synonyms: ['password', 'passwd', 'pass', 'auth'],
    doc:
      'The password of the "default" user, for AUTH, HTTP and gRPC. When you add or edit it, the ' +
      "next start replaces that user's passwords in the whole cluster. Removing it removes no " +
      'password. Put it in the file or the environment, because flags are visible in process lists.',
  }),
  masterauth: text({
    secret: true,
    redisName: 'masterauth',
    config: 'set',
    valkeyName: 'primaryauth',
    doc:
      'The password for the Redis that the cluster replicates from after REPLICAOF. Use the ' +
      'same value on all nodes, because whichever is the leader connects to Redis.',
  }),
  masteruser: text({
    redisName: 'masteruser',
    config: 'set',
    valkeyName: 'primaryuser',
    doc:
      'The user name for the Redis that the cluster replicates from. An empty value means ' +
      '"default".',
  }),
  skipUnsupported: boolean({
    default: false,
    redisName: 'kiwi-skip-unsupported',
    config: 'cluster',
    doc:
      'Whether replication from Redis skips keys of unsupported types, such as arrays and time ' +
      "series. Otherwise it halts at the first such key. The leader's value applies, so use the " +
      'same on all nodes.',
  }),
  aclFile: text({
    redisName: 'aclfile',
    config: 'get',
    doc:
      'The path of an ACL file, which must exist. A cluster without users adopts those in the ' +
      "file. They also replace the cluster's users on ACL LOAD, and when the node starts with a " +
      'changed file. ACL SAVE writes the file.',
  }),
  users: list({
    hasLines: true,
    secret: true,
    doc:
      'ACL users, as an alternative to server.acl_file. Each entry is a name followed by rules, ' +
      'such as "app on >password ~app:* +@all". In a redis.conf, each `user` line adds one.',
  }),
  aclPubsubDefault: choice({
    default: 'resetchannels',
    choices: ['resetchannels', 'allchannels'],
    redisName: 'acl-pubsub-default',
    config: 'cluster',
    doc: 'Whether a new ACL user starts with access to no pub/sub channels or to all of them.',
  }),
  renamedCommands: list({
    hasLines: true,
    secret: true,
    doc:
      'Commands to rename or disable on this node: "CONFIG settings" renames CONFIG, and ' +
      '"FLUSHALL" disables FLUSHALL. Scripts cannot call them by either name. In a redis.conf, ' +
      'each `rename-command` line adds one. Use the same list on all nodes.',
  }),
  maxclients: integer({
    default: 10_000,
    range: [1, 1_000_000],
    redisName: 'maxclients',
    config: 'set',
    doc:
      'The maximum number of client connections. Further clients get an error and are ' +
      'disconnected. The node lowers this value if its open file limit is too low.',
  }),
  mode: choice({
    default: 'proxy',
    choices: ['proxy', 'redirect'],
    redisName: 'kiwi-mode',
    config: 'cluster',
    doc:
      'In "proxy" mode, every node serves every command. In "redirect" mode, followers reply ' +
      "with -MOVED and the leader's address, which only cluster clients understand.",
  }),
  clusterDiscovery: boolean({
    default: true,
    redisName: 'kiwi-cluster-discovery',
    config: 'cluster',
    doc:
      'Whether ports that act as a single server answer topology commands such as CLUSTER ' +
      'SLOTS, SHARDS, NODES and INFO, which cluster clients need. If false, they reject them as ' +
      'a standalone Redis does, so libraries such as rueidis do not switch to cluster mode. ' +
      'On a standalone node without shards, the default is false. Following a single Redis sets ' +
      'it to false, unless you have set it.',
  }),
  searchDialect: integer({
    default: 1,
    range: [1, 4],
    redisName: 'search-default-dialect',
    config: 'cluster',
    doc: 'The default dialect for search queries that do not specify DIALECT.',
  }),
  searchTimeoutMs: milliseconds({
    default: 0,
    range: [0, 2 ** 31 - 1],
    redisName: 'search-timeout',
    config: 'cluster',
    doc: 'The CPU time after which a search query without TIMEOUT fails. 0 means no limit.',
  }),
  crossSlot: choice({
    default: 'divide',
    choices: ['divide', 'divide-multi', 'refuse'],
    redisName: 'kiwi-cross-slot',
    config: 'cluster',
    doc:
      'How a sharded cluster handles MGET, MSET, DEL, UNLINK, EXISTS, TOUCH and JSON.MGET with ' +
      'keys in several slots. With "divide", each shard runs its part, so the command is atomic ' +
      'only within a shard. "divide-multi" also divides transactions without WATCH that only ' +
      'set, only delete or only check keys, such as those of Keyv and django-redis. With ' +
      '"refuse", the client gets -CROSSSLOT.',
  }),
  readMode: choice({
    default: 'read_index',
    choices: ['read_index', 'lease'],
    doc:
      'How the leader keeps reads linearizable. With "read_index", it confirms its leadership ' +
      'with a quorum once per batch of reads (ReadIndex, Raft thesis, section 6.4). With ' +
      '"lease", it answers immediately while it holds a lease from a quorum. All nodes need the ' +
      'same read mode and election timeouts, so stop them all before you change either. Leases ' +
      'require monotonic clocks that drift by at most 5%, even when a virtual machine is ' +
      'suspended or migrated, and make every failover take the full election timeout.',
  }),
  requestTimeoutMs: milliseconds({
    default: 4_000,
    range: [100, 3_600_000],
    doc:
      'How long a command may wait for a leader and for its commit before the client gets an ' +
      "error. Keep it a second below your clients' timeouts, because many clients send a command " +
      "again when they give up. The timer pauses while this node's earlier writes are being " +
      'committed, and while a slow command blocks all clients.',
  }),
  ioThreads: integer({
    default: 1,
    range: [1, 128],
    redisName: 'io-threads',
    config: 'get',
    doc:
      'The number of threads that serve clients, including the main thread. The others read and ' +
      'write sockets and do TLS, while all commands run on the main thread. More than 1 helps ' +
      'only if cores are free. Each further thread takes 16 MiB of the memory for data.',
  }),
  tcpKeepaliveS: integer({
    default: 300,
    range: [0, 86_400],
    unit: 's',
    redisName: 'tcp-keepalive',
    config: 'set',
    configMax: 2_147_483_647,
    doc:
      'How long a client connection may be idle before the kernel sends TCP keepalive probes. As ' +
      'in Redis, it sends three, a third of this time apart, and closes the connection if none ' +
      'is answered. 0 disables them.',
  }),
  queryBufferBytesMax: bytes({
    default: 1024 * mebibyte,
    range: [mebibyte, 4096 * mebibyte],
    redisName: 'client-query-buffer-limit',
    config: 'set',
    configMax: 2 ** 40,
    doc:
      "The maximum size of a client's input that has not been executed yet. The node " +
      'disconnects a client that exceeds it, and rejects a transaction that is larger.',
  }),
  outputBufferBytesMax: bytes({
    default: 1024 * mebibyte,
    range: [mebibyte, 4096 * mebibyte],
    doc:
      "The maximum size of a client's unread replies. The node disconnects a client that " +
      'exceeds it, but applies backpressure to its reads long before that. Subscribers have ' +
      'separate limits, which you set with CONFIG SET client-output-buffer-limit.',
  }),
  maxmemoryBytes: bytes({
    default: 0,
    range: [0, Number.MAX_SAFE_INTEGER],
    redisName: 'maxmemory',
    config: 'cluster',
    synonyms: ['memory', 'memory-limit'],
    doc:
      'The limit on the estimated memory of all keys and values. At the limit, Kiwi evicts keys ' +
      'or rejects commands that add data. 0 allows as much as the smallest voter can hold. Each ' +
      'node sizes its own Node.js heap (--max-old-space-size) and logs its limits at startup. ' +
      "The leader's value applies, so use the same on all nodes.",
  }),
  maxmemoryPolicy: choice({
    default: 'noeviction',
    choices: maxmemoryPolicies,
    redisName: 'maxmemory-policy',
    config: 'cluster',
    doc:
      "Which keys to evict when maxmemory_bytes or a node's own memory limit is reached. " +
      '"volatile" policies consider only keys with a TTL, and "allkeys" policies all keys. ' +
      '"lru" evicts the least recently used, "lrm" the least recently modified, ' +
      '"lfu" the least frequently used, "random" any key, ' +
      'and "ttl" the next to expire. The leader chooses the keys, based on all writes and its ' +
      "own clients' reads, and all nodes delete the same ones.",
  }),
  maxmemorySamples: integer({
    default: 5,
    range: [1, 64],
    redisName: 'maxmemory-samples',
    config: 'cluster',
    configMax: 2_147_483_647,
    doc: 'How many keys the leader samples to choose one for eviction.',
  }),
  lfuLogFactor: integer({
    default: 10,
    range: [0, 2_147_483_647],
    redisName: 'lfu-log-factor',
    config: 'cluster',
    doc:
      "How slowly a key's LFU counter grows. With 10, it reaches its maximum of 255 after a " +
      'million accesses.',
  }),
  lfuDecayTimeMinutes: integer({
    default: 1,
    range: [0, 2_147_483_647],
    unit: 'minutes',
    redisName: 'lfu-decay-time',
    config: 'cluster',
    doc:
      'How long a key must be idle for its LFU counter to drop by one. With 0, counters never ' +
      'decay.',
  }),
  protoMaxBulkBytes: bytes({
    default: stringBytesMax,
    // Accepts the default of Redis, although its last 24 bytes have no effect.
    range: [mebibyte, 512 * mebibyte],
    redisName: 'proto-max-bulk-len',
    config: 'cluster',
    configMax: stringBytesMax,
    doc:
      "The maximum size of one command argument. The effective limit is 24 bytes below Redis's " +
      '512 MB, because Node.js cannot hold a longer string.',
  }),
  unixSocket: text({
    redisName: 'unixsocket',
    config: 'get',
    doc:
      'The path of a Unix socket for local Redis clients, in addition to the TCP port. An empty ' +
      'value disables it. The node replaces an old socket at this path, but no other kind of ' +
      'file.',
  }),
  unixSocketPermissions: text({
    default: '700',
    form: { pattern: /^(?:0|0?[0-7]{3})$/, text: 'three octal digits' },
    redisName: 'unixsocketperm',
    config: 'get',
    doc: 'The permissions of the Unix socket. As in Redis, 0 means the default.',
  }),
  readonlyMaxAgeMs: milliseconds({
    default: 0,
    range: [0, 3_600_000],
    redisName: 'kiwi-readonly-max-age-ms',
    config: 'cluster',
    doc:
      'The maximum staleness of reads after READONLY. The node answers locally if it knows that ' +
      'its data is this recent, and otherwise does a linearizable read. 0 disables stale reads.',
  }),
  sentinelName: text({
    default: 'mymaster',
    form: { pattern: /^[^ ]{1,255}$/, text: 'a name without spaces' },
    doc:
      'The master name for Sentinel clients that look it up in SENTINEL MASTERS, as redis-py ' +
      'does. Other clients can use any name.',
  }),
  enableDebugCommand: choice({
    default: 'no',
    choices: ['no', 'local', 'yes'],
    redisName: 'enable-debug-command',
    config: 'get',
    doc:
      'Who may run DEBUG: no one, local clients, or all clients. The command is intended for ' +
      'tests, and some of its subcommands block the node.',
  }),
};
