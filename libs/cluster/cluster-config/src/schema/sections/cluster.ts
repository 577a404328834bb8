import { shardsMax } from '@kiwi/sharding';
import { nodeIdMax } from '../../member-address.ts';
import { hostText } from '../host-pattern.ts';
import type { Setting } from '../setting.ts';

export const clusterSettings: readonly Setting[] = [
  {
    section: 'cluster',
    key: 'enabled',
    type: 'boolean',
    default: false,
    doc:
      'true: this node is a member of a cluster, which replicates every write. false: the node ' +
      'is standalone.',
  },
  {
    section: 'cluster',
    key: 'node_id',
    type: 'integer',
    default: 1,
    min: 1,
    max: nodeIdMax,
    shortFlag: 'node-id',
    synonyms: ['id', 'node'],
    doc:
      'The id of this node in cluster.members, or a new id to join a cluster with. Cluster mode ' +
      'requires it. Never give the id of one machine to another.',
  },
  {
    section: 'cluster',
    key: 'members',
    type: 'list',
    default: [],
    synonyms: ['peers', 'nodes'],
    doc:
      'The first members of the cluster, the same on every node. Each is "id:host:port", where ' +
      'the other members connect. An IPv6 address needs brackets: "1:[::1]:7379". Flags and ' +
      'environment variables separate the members by commas.',
  },
  {
    section: 'cluster',
    key: 'join',
    type: 'list',
    default: [],
    doc:
      'For a new node, instead of cluster.members: the addresses "host:port" of members of a ' +
      'running cluster. The node asks them to add it. It is a learner until it has caught up. ' +
      'At later starts, it knows the cluster from its own data. With an empty list, the node ' +
      'waits until somebody adds it (POST /cluster/join, RAFT.NODE ADD). The members connect to ' +
      'cluster.announce_host (default: server.binding) and to server.raft_port, ' +
      'cluster.announce_port or server.port.',
  },
  {
    section: 'cluster',
    key: 'shards',
    type: 'integer',
    default: 1,
    min: 1,
    max: shardsMax,
    shortFlag: 'shards',
    doc:
      'Into how many shards a new cluster divides its keys, the same on every machine. Each shard ' +
      'has its own process, which listens on every port plus the number of the shard. With more ' +
      'than one, keys that are used together atomically must share a hash slot. It cannot be ' +
      'changed later.',
  },
  {
    section: 'cluster',
    key: 'pinned_databases',
    type: 'list',
    default: [],
    hasNumbers: true,
    shortFlag: 'pinned-databases',
    doc:
      'The databases whose keys all stay in shard 0, such as [1], the same on every machine. Any ' +
      'of their keys can be used together, as job queues need. A cluster with several shards ' +
      'keeps the list with which it was founded.',
  },
  {
    section: 'cluster',
    key: 'replicas',
    type: 'integer',
    default: 3,
    min: 1,
    max: 9,
    doc:
      'On how many machines a new cluster keeps each shard, if it has that many. With one shard, ' +
      'every member has all data instead.',
  },
  {
    section: 'cluster',
    key: 'zones',
    type: 'list',
    default: [],
    doc:
      'For a cluster with shards: which machines may fail together. Each entry is "id:zone", ' +
      'such as "1:rack-a". A shard has at most one voter in a zone.',
  },
  {
    section: 'cluster',
    key: 'secret',
    type: 'string',
    default: '',
    pattern: /^\s*(\S{16,}(\s+\S{16,}){0,3}\s*)?$/,
    patternText: 'one to four secrets of at least 16 characters each, separated by blanks',
    secret: true,
    doc:
      'The shared secret of the members, at least 16 characters. Only nodes ' +
      'with a common secret talk to each other. Without one, any program that reaches the port ' +
      'can claim to be a member. Prefer secret_file, which can be changed while the node runs.',
  },
  {
    section: 'cluster',
    key: 'secret_file',
    type: 'string',
    default: '',
    doc:
      'A file with the secret, instead of cluster.secret. The node reads it again when it changes. ' +
      'To replace a secret, write the new one above the old one on every node, then remove the ' +
      'old one.',
  },
  {
    section: 'cluster',
    key: 'secret_required',
    type: 'boolean',
    default: true,
    doc:
      'false: members without a secret are accepted, too. Use it only while you introduce a ' +
      'secret into a running cluster.',
  },
  {
    section: 'cluster',
    key: 'data_dir',
    type: 'string',
    default: './kiwi-data',
    pattern: /^\P{Cc}+$/u,
    patternText: String.raw`a path; in double quotes, write a backslash as \\`,
    shortFlag: 'data-dir',
    redisName: 'dir',
    synonyms: ['data', 'data-directory', 'directory', 'path'],
    doc:
      'The directory for the data. In cluster mode, each node uses the folder node-<id> in it, ' +
      'so several nodes on one machine can share a configuration file. A standalone node uses ' +
      'the directory itself.',
  },
  {
    section: 'cluster',
    key: 'heartbeat_interval_ms',
    type: 'integer',
    default: 100,
    min: 10,
    max: 60_000,
    unit: 'ms',
    doc: 'How often the leader tells the other members that it is alive. An idle leader leaves out every second heartbeat if this is at most 100ms and at most a tenth of election_timeout_min_ms.',
  },
  {
    section: 'cluster',
    key: 'election_timeout_min_ms',
    type: 'integer',
    default: 1000,
    min: 50,
    max: 600_000,
    unit: 'ms',
    doc:
      'How long the leader can be silent before another member starts an election. Each member ' +
      'waits for a random time between this value and election_timeout_max_ms. It must be at ' +
      'least twice heartbeat_interval_ms.',
  },
  {
    section: 'cluster',
    key: 'election_timeout_max_ms',
    type: 'integer',
    default: 2000,
    min: 50,
    max: 600_000,
    unit: 'ms',
    doc:
      'The longest time that a member waits for a silent leader. A wide range above ' +
      'election_timeout_min_ms makes split votes rare.',
  },
  {
    section: 'cluster',
    key: 'busy_timeout_ms',
    type: 'integer',
    default: 30_000,
    min: 0,
    max: 600_000,
    unit: 'ms',
    doc:
      'How long a slow command may block a member before the others take it for failed. Until ' +
      'then, it delays other commands and causes no election. A member that is dead, stopped or ' +
      'cut off is not waited for. Use the same value on all members. 0: a busy member counts as ' +
      'silent.',
  },
  {
    section: 'cluster',
    key: 'digest_interval_ms',
    type: 'integer',
    default: 1000,
    min: 0,
    max: 3_600_000,
    unit: 'ms',
    doc:
      'How often the members compare digests of the next piece of their data, to notice a member ' +
      'that differs. A piece has up to 500 small keys. The value of the leader sets the pace. ' +
      '0: this node takes no part, and nothing is compared while it leads.',
  },
  {
    section: 'cluster',
    key: 'announce_host',
    type: 'string',
    default: '',
    pattern: /^([^\s\p{C}[\]/]+)?$/u,
    patternText: `${hostText}, or empty`,
    redisName: 'cluster-announce-ip',
    doc:
      'The host that clients get in CLUSTER SLOTS and -MOVED. Set it if clients use another ' +
      'address than the members do, for example behind NAT or with containers. If it is empty, ' +
      'clients get the address that the members use.',
  },
  {
    section: 'cluster',
    key: 'announce_port',
    type: 'integer',
    default: 0,
    min: 0,
    max: 65535,
    doc:
      'The port that clients get in CLUSTER SLOTS and -MOVED. Set it if a mapped port leads to ' +
      'server.port. With 0, clients get server.port.',
  },
  {
    section: 'cluster',
    key: 'recover_from_peers',
    type: 'boolean',
    default: false,
    shortFlag: 'recover-from-peers',
    doc:
      'What a node does if its log or checkpoint is damaged at the start. false: it names the ' +
      'damage and does not start. true: it moves its data to damaged-<time> in its data ' +
      'directory and gets everything from the other members, which must be a majority without ' +
      'it. Undamaged data stays in use. Only cluster mode has this.',
  },
  {
    section: 'cluster',
    key: 'skip_commands',
    type: 'list',
    default: [],
    shortFlag: 'skip-commands',
    doc:
      'Logged commands that hang or crash every member, by the ids that the nodes have ' +
      'reported. The cluster records in its log that they do not run, and ' +
      'keeps all other writes. See "A command that stops the cluster" in docs/recovery.md.',
  },
  {
    section: 'cluster',
    key: 'log_engine',
    type: 'choice',
    default: 'segments',
    choices: ['segments', 'leveldb'],
    doc:
      'How a new data directory stores the log: "segments" (files that are filled and then ' +
      'reused) or "leveldb". Both are equally durable. Segments take about half the time per ' +
      'write. An existing log keeps its format.',
  },
];
