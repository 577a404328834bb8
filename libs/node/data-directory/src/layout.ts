/** The names of everything in a data directory. */
export const dataFiles = {
  /** A folder with the Raft log. */
  log: 'log',
  /** A folder with the newest checkpoint. */
  checkpoint: 'checkpoint',
  /** It exists if the data are damaged, or have been repaired or rebuilt. */
  damage: 'damage',
  /** A folder with another member's checkpoint, which will replace the damaged one. */
  spareCheckpoint: 'checkpoint-spare',
  /** The damaged one, for the moment of that exchange. */
  replacedCheckpoint: 'checkpoint-replaced',
  clusterId: 'cluster-id',
  /** The address for peers that the node had in its last incarnation. */
  address: 'address',
  /** The members with which the cluster began. */
  firstMembers: 'first-members',
  /** It exists if the node has created its cluster. */
  founded: 'founded',
  /** Only release 1.4 reads it, after a rollback. */
  protected: 'protected',
  /** It tells release 1.4, after a rollback, to open the cluster and replica ports by default. */
  extraPorts: 'extra-ports',
  /** It exists while the node is being rebuilt from its peers. */
  rebuilt: 'rebuilt',
  /** The release whose upgrade the node has held, and since when. */
  heldUpgrade: 'held-upgrade',
  /** Whether members of Kiwi 1.4 may still lack the secret or TLS. */
  olderPeers: 'older-peers',
  /** It names the cluster that has taken over from this one after the loss of a site. */
  superseded: 'superseded',
  /** The end of the stream to Redis replicas. */
  backlog: 'replication-backlog',
  /** The users that the configuration named at the last start. */
  configuredUsers: 'configured-users',
  /** The same for cluster-wide parameters. */
  configuredParameters: 'configured-parameters',
  /** The same for `requirepass`, as a hash. */
  configuredPassword: 'configured-password',
  /** The counts of the calls that several shards would refuse. */
  mixedCalls: 'mixed-calls',
  /** The memory that the data needed when the node last ran. */
  footprint: 'footprint',
  /** A folder with the RDB file that is being written for a Redis replica. */
  fullSync: 'full-sync',
  /** Changes that exceed the memory, or a full sync from Redis. It is unlinked once open. */
  scratch: 'scratch',
  /** It names the command that has been running for a while, for the start after a crash. */
  applying: 'applying',
  /** It holds space back on a volume that is nearly full. */
  reserve: 'reserve',
  /** It names the member into whose folder the data of a standalone node are moving. */
  moving: 'moving-to-node',
  /** A folder in which a restore prepares the content. It is inside, as that may be a volume. */
  restoring: 'restoring',
  /** In a folder that was set aside: it holds an old copy, whose member is being rebuilt. */
  oldCopy: 'old-copy',
  /** The new name of that file once the rebuild is complete, and nobody needs the folder. */
  obsolete: 'obsolete',
  /** The cluster map of a machine with shards. */
  machine: 'shards.json',
} as const;

/** The beginnings of the names of folders that end with a number, a time or a random text. */
export const folderPrefixes = {
  /** Within `cluster.data_dir`. It is the data directory of that member of a cluster. */
  node: 'node-',
  shard: 'shard-',
  /** Within the folder of a shard. It is the data directory of that member. */
  member: 'member-',
  /** The data that a rebuilt node has put aside. */
  damaged: 'damaged-',
  /** The copy of a checkpoint that an export reads. */
  export: '.kiwi-export-',
} as const;
