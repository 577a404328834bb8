import { shardsMax } from '@kiwi/sharding';
import { hostForm, nodeIdMax, optionalHostPattern } from '../../member-address.ts';
import { boolean, choice, integer, list, milliseconds, text } from '../declaration.ts';

export const cluster = {
  enabled: boolean({
    default: false,
    doc:
      'true: this node is a member of a cluster, which replicates every write. false: the node ' +
      'is standalone.',
  }),
  nodeId: integer({
    default: 1,
    range: [1, nodeIdMax],
    shortFlag: 'node-id',
    synonyms: ['id', 'node'],
    doc:
      'The id of this node in cluster.members, or a new id to join a cluster with. Cluster mode ' +
      'requires it. Never give the id of one machine to another.',
  }),
  members: list({
    synonyms: ['peers', 'nodes'],
    doc:
      'The first members of the cluster, the same on every node. Each is "id:host:port", where ' +
      'the other members connect. An IPv6 address needs brackets: "1:[::1]:7379". Flags and ' +
      'environment variables separate the members by commas.',
  }),
  join: list({
    doc:
      'For a new node, instead of cluster.members: the addresses "host:port" of members of a ' +
      'running cluster. A host may be a name with several addresses. A full SRV name, such as ' +
      '"_kiwi._tcp.example.com", stands for its targets and needs no port. ' +
      'The node asks them to add it. It is a learner until it has caught up. ' +
      'At later starts, it knows the cluster from its own data. With an empty list, the node ' +
      'waits until somebody adds it (POST /cluster/join, RAFT.NODE ADD). The members connect to ' +
      'cluster.announce_host (default: server.binding) and to server.raft_port, ' +
      'cluster.announce_port or server.port.',
  }),
  shards: integer({
    default: 1,
    range: [1, shardsMax],
    shortFlag: 'shards',
    doc:
      'How many processes this machine runs, one for each shard. Each listens on every port plus ' +
      'the number of its shard. A new cluster divides its keys into that many shards, so its ' +
      'machines need the same value. A higher value later moves nothing until "kiwi reshard" ' +
      'does. With several shards, keys that are used together atomically must share a hash slot.',
  }),
  pinnedDatabases: list({
    hasNumbers: true,
    shortFlag: 'pinned-databases',
    doc:
      'The databases whose keys all stay in shard 0, such as [1]. Any of their keys can be used ' +
      'together, as job queues need. While a cluster has one shard in use, it pins these too. ' +
      'One that is founded with several needs the same list on every machine, until kiwi pin, ' +
      'unpin or reshard has changed it. Only kiwi unpin takes a database out.',
  }),
  replicas: integer({
    default: 3,
    range: [1, 9],
    doc:
      'On how many machines a new cluster keeps each shard, if it has that many. With one shard, ' +
      'every member has all data instead.',
  }),
  zones: list({
    doc:
      'For a cluster with shards: which machines may fail together. Each entry is "id:zone", ' +
      'such as "1:rack-a". A shard has at most one voter in a zone.',
  }),
  preferredLeaders: list({
    hasNumbers: true,
    shortFlag: 'preferred-leaders',
    doc:
      'The ids of the nodes that should lead, such as [1, 2] for those near the application, the ' +
      'same on every node. Another node leads only until one of them has been fit for ten seconds. ' +
      'With an empty list, all nodes are equal.',
  }),
  secret: text({
    form: {
      pattern: /^\s*(\S{16,}(\s+\S{16,}){0,3}\s*)?$/,
      text: 'one to four secrets of at least 16 characters each, separated by blanks',
    },
    secret: true,
    doc:
      'The shared secret of the members, at least 16 characters. Only nodes ' +
      'with a common secret talk to each other. Without one, any program that reaches the port ' +
      'can claim to be a member. Prefer secret_file, which can be changed while the node runs.',
  }),
  secretFile: text({
    doc:
      'A file with the secret, instead of cluster.secret. The node reads it again when it changes. ' +
      'To replace a secret, write the new one above the old one on every node, then remove the ' +
      'old one.',
  }),
  secretRequired: boolean({
    default: true,
    doc:
      'false: members without a secret are accepted, too. Use it only while you introduce a ' +
      'secret into a running cluster.',
  }),
  dataDir: text({
    default: './kiwi-data',
    form: {
      pattern: /^\P{Cc}+$/u,
      text: String.raw`a path; in double quotes, write a backslash as \\`,
    },
    shortFlag: 'data-dir',
    redisName: 'dir',
    synonyms: ['data', 'data-directory', 'directory', 'path'],
    doc:
      'The directory for the data. In cluster mode, each node uses the folder node-<id> in it, ' +
      'so several nodes on one machine can share a configuration file. A standalone node uses ' +
      'the directory itself.',
  }),
  heartbeatIntervalMs: milliseconds({
    default: 100,
    range: [10, 60_000],
    doc: 'How often the leader tells the other members that it is alive. An idle leader leaves out every second heartbeat if this is at most 100ms and at most a tenth of election_timeout_min_ms.',
  }),
  electionTimeoutMinMs: milliseconds({
    default: 1000,
    range: [50, 600_000],
    doc:
      'How long the leader can be silent before another member starts an election. Each member ' +
      'waits for a random time between this value and election_timeout_max_ms. It must be at ' +
      'least twice heartbeat_interval_ms.',
  }),
  electionTimeoutMaxMs: milliseconds({
    default: 2000,
    range: [50, 600_000],
    doc:
      'The longest time that a member waits for a silent leader. A wide range above ' +
      'election_timeout_min_ms makes split votes rare.',
  }),
  busyTimeoutMs: milliseconds({
    default: 30_000,
    range: [0, 600_000],
    doc:
      'How long a slow command may block a member before the others take it for failed. Until ' +
      'then, it delays other commands and causes no election. A member that is dead, stopped or ' +
      'cut off is not waited for. Use the same value on all members. 0: a busy member counts as ' +
      'silent.',
  }),
  digestIntervalMs: milliseconds({
    default: 1000,
    range: [0, 3_600_000],
    doc:
      'How often the members compare digests of the next piece of their data, to notice a member ' +
      'that differs. A piece has up to 500 small keys. The value of the leader sets the pace. ' +
      '0: this node takes no part, and nothing is compared while it leads.',
  }),
  announceHost: text({
    form: { pattern: optionalHostPattern, text: `${hostForm.text}, or empty` },
    redisName: 'cluster-announce-ip',
    doc:
      'The host that clients get in CLUSTER SLOTS and -MOVED. Set it if clients use another ' +
      'address than the members do, for example behind NAT or with containers. If it is empty, ' +
      'clients get the address that the members use.',
  }),
  announcePort: integer({
    default: 0,
    range: [0, 65535],
    doc:
      'The port that clients get in CLUSTER SLOTS and -MOVED. Set it if a mapped port leads to ' +
      'server.port. With 0, clients get server.port.',
  }),
  recoverFromPeers: boolean({
    default: false,
    shortFlag: 'recover-from-peers',
    doc:
      'What a member does at the start if its log is damaged, or if no member can replace its ' +
      'damaged checkpoint. false: it names the damage and does not start. true: it moves its data ' +
      'to damaged-<time> in its data directory and gets everything from the other members, which ' +
      'must be a majority without it. Undamaged data stays in use. Only cluster mode has this.',
  }),
  skipCommands: list({
    shortFlag: 'skip-commands',
    doc:
      'Logged commands that hang or crash every member, by the ids that the nodes have ' +
      'reported. The cluster records in its log that they do not run, and ' +
      'keeps all other writes. See "A command that stops the cluster" in docs/operating/recovery.md.',
  }),
  logEngine: choice({
    default: 'segments',
    choices: ['segments', 'leveldb'],
    doc:
      'How a new data directory stores the log: "segments" (files that are filled and then ' +
      'reused) or "leveldb". Both are equally durable. Segments take about half the time per ' +
      'write. An existing log keeps its format.',
  }),
};
