import { shardsMax } from '@kiwi/sharding';
import { hostForm, nodeIdMax, optionalHostPattern } from '../../member-address.ts';
import { boolean, choice, integer, list, milliseconds, text } from '../declaration.ts';

export const cluster = {
  enabled: boolean({
    default: false,
    doc:
      'Whether this node is a member of a cluster, which replicates every write. Unless you set ' +
      'it, it is true if cluster.members or cluster.join is set. With false, the node is ' +
      'standalone. The node refuses to start if false comes from a weaker source than one of ' +
      'those lists, or from a redis.conf.',
  }),
  nodeId: integer({
    default: 1,
    range: [1, nodeIdMax],
    shortFlag: 'node-id',
    synonyms: ['id', 'node'],
    doc:
      "This node's id in cluster.members, or an unused id if it joins a cluster. It is required " +
      'in cluster mode. The id of a removed member is refused. Shards need ids up to 999.',
  }),
  members: list({
    synonyms: ['peers', 'nodes'],
    doc:
      'The initial members, which bootstrap the cluster once all of them run. Use the same list ' +
      'on every node. To begin with fewer nodes, list only those, and let the others join. Each ' +
      'entry is "id:host:port", with the address that other members connect to. An IPv6 address ' +
      'needs brackets: "1:[::1]:7379". In flags and environment variables, separate the entries ' +
      'with commas.',
  }),
  finalizeUpgrades: choice({
    default: 'auto',
    choices: ['auto', 'manual'],
    doc:
      'When the features of a new release are enabled, which ends the way back to the previous ' +
      'one. With "auto", that is when all members run it. With "manual" on every node, it is ' +
      'when you run "kiwi upgrade --finalize". A new cluster always has all features.',
  }),
  join: list({
    doc:
      'The "host:port" addresses of members of a running cluster. A new node uses this instead ' +
      'of cluster.members, and joins as a learner until it has caught up. After that, it finds ' +
      'the members in its own data. A host name may resolve to several addresses, and a full ' +
      'SRV name such as "_kiwi._tcp.example.com" needs no port. If you set an empty list, the ' +
      'node waits to be added with "kiwi add", POST /cluster/join or RAFT.NODE ADD. Other ' +
      'members reach it at cluster.announce_host (default: server.binding), on the first of ' +
      'server.raft_port, cluster.announce_port and server.port that is set.',
  }),
  standby: boolean({
    default: false,
    shortFlag: 'standby',
    doc:
      'Whether this node joins as a standby, which receives all data but does not vote. It needs ' +
      'cluster.join. After the join, only "kiwi switchover" changes its role.',
  }),
  shards: integer({
    default: 1,
    range: [1, shardsMax],
    shortFlag: 'shards',
    doc:
      'The number of shard processes on this machine. Each listens on every configured port ' +
      'plus its shard number. A new cluster starts with this many shards, so use the same value ' +
      'on all machines. Raising it later moves no keys until you run "kiwi reshard". With ' +
      'several shards, the keys of an atomic operation must share a hash slot.',
  }),
  pinnedDatabases: list({
    hasNumbers: true,
    shortFlag: 'pinned-databases',
    doc:
      'The databases whose keys all stay in shard 0, such as [1]. Any of their keys can be used ' +
      'together atomically, which job queues require. An existing cluster also pins these while ' +
      'it uses only one shard. A cluster bootstrapped with several shards needs the same list ' +
      'on every machine, until kiwi pin, unpin or reshard changes the cluster. Only kiwi unpin ' +
      'unpins a database.',
  }),
  replicas: integer({
    default: 3,
    range: [1, 9],
    doc:
      'The replication factor of a new sharded cluster: how many machines store each shard, if ' +
      'there are that many. With one shard, every member stores all data.',
  }),
  zones: list({
    doc:
      'The failure domains of a sharded cluster\'s machines. Each entry is "id:zone", such as ' +
      '"1:rack-a". A shard has at most one voter per zone.',
  }),
  zone: text({
    doc: "This machine's own failure domain. It takes precedence over its entry in cluster.zones.",
  }),
  preferredLeaders: list({
    hasNumbers: true,
    shortFlag: 'preferred-leaders',
    doc:
      'The ids of the preferred leaders, such as [1, 2] for the nodes closest to your ' +
      'application. Use the same list on every node. Any other leader transfers leadership once ' +
      'a preferred node has been healthy for ten seconds. An empty list means no preference.',
  }),
  secret: text({
    form: {
      pattern: /^\s*(\S{16,}(\s+\S{16,}){0,3}\s*)?$/,
      text: 'one to four secrets of at least 16 characters each, separated by blanks',
    },
    secret: true,
    doc:
      'The cluster secret, of at least 16 characters, with which members authenticate each ' +
      'other. A member needs it if it has passwords, users or shards, or if members can reach ' +
      'it from other hosts. Prefer secret_file, which you can change without a restart.',
  }),
  secretFile: text({
    doc:
      'A file that contains the cluster secret, instead of cluster.secret. The node reloads it ' +
      'when it changes. To rotate the secret, add the new one above the old one on every node, ' +
      'then remove the old one.',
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
      'The data directory. A standalone node uses it directly. A cluster member uses the ' +
      'subdirectory node-<id>, so several nodes on one host can share a configuration file.',
  }),
  heartbeatIntervalMs: milliseconds({
    default: 100,
    range: [10, 60_000],
    doc:
      'How often the leader sends heartbeats. An idle leader skips every other heartbeat if ' +
      'this is at most 100ms and at most a tenth of election_timeout_min_ms.',
  }),
  electionTimeoutMinMs: milliseconds({
    default: 1000,
    range: [50, 600_000],
    doc:
      'The minimum election timeout. A follower starts an election when it has not heard from ' +
      'the leader for a random time between this value and election_timeout_max_ms. It must be ' +
      'at least twice heartbeat_interval_ms.',
  }),
  electionTimeoutMaxMs: milliseconds({
    default: 2000,
    range: [50, 600_000],
    doc:
      'The maximum election timeout. Keep it well above election_timeout_min_ms, so that split ' +
      'votes are rare.',
  }),
  busyTimeoutMs: milliseconds({
    default: 30_000,
    range: [0, 600_000],
    doc:
      'How long a slow command may block a member before the others treat that member as ' +
      'failed. Until then, the command delays others but triggers no election and fails no ' +
      'probe. This does not delay failover from a member that is dead, suspended or partitioned. Use the same value ' +
      'on all members. With 0, a busy member counts as unresponsive.',
  }),
  digestIntervalMs: milliseconds({
    default: 1000,
    range: [0, 3_600_000],
    doc:
      'How often members compare digests of the next portion of their data, up to 500 small ' +
      "keys, to detect divergence. The leader's value applies. With 0, this node does not take " +
      'part, and nothing is compared while it is the leader.',
  }),
  announceHost: text({
    form: { pattern: optionalHostPattern, text: `${hostForm.text}, or empty` },
    redisName: 'cluster-announce-ip',
    doc:
      'The host advertised to clients in CLUSTER SLOTS and -MOVED. Set it if clients and ' +
      'members use different addresses, for example behind NAT or in containers. If empty, ' +
      'clients get the address that members use.',
  }),
  announcePort: integer({
    default: 0,
    range: [0, 65535],
    doc:
      'The port advertised to clients in CLUSTER SLOTS and -MOVED. Set it if server.port is ' +
      'behind a port mapping. With 0, clients get server.port.',
  }),
  recoverFromPeers: boolean({
    default: false,
    shortFlag: 'recover-from-peers',
    doc:
      'Whether a cluster member rebuilds itself at startup if its log is corrupt, or if no ' +
      'member can repair its corrupt checkpoint. It moves its files to damaged-<time> in the ' +
      'data directory and does a full sync from the other members, which must have a quorum ' +
      'without it. If false, it reports the corruption and does not start. The setting has no ' +
      'effect on intact data.',
  }),
  skipCommands: list({
    shortFlag: 'skip-commands',
    doc:
      'The ids of logged commands that hang or crash every member, as reported by the nodes. ' +
      'The cluster records in its log that they are skipped, and keeps all other writes. See "A ' +
      'command that stops the cluster" in docs/operating/recovery.md.',
  }),
  logEngine: choice({
    default: 'segments',
    choices: ['segments', 'leveldb'],
    doc:
      'The storage engine for the write-ahead log of a new data directory: "segments" ' +
      '(preallocated files that are reused) or "leveldb". Both are equally durable, but ' +
      'segments take about half the time per write. An existing log keeps its engine.',
  }),
};
