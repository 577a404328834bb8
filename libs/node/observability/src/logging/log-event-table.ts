import type { LogLevel } from './log-record.ts';

/** What each event means, by level and name. Links lead from `docs/reference`. */
type Events = Partial<Record<LogLevel, Readonly<Record<string, string>>>>;

/** The events of `AuditLog`, which takes their levels from here. */
export const auditEvents = {
  warn: {
    member_left: 'A member was removed from the cluster.',
    disk_failed: 'The disk refused a write. The error of the same name has the details.',
    recovery_started:
      'The [damaged data](../operating/recovery.md#a-damaged-node) was moved aside, and the node fetches everything from the others.',
    auth_failed:
      'A login failed. `attempts` counts the attempts of the same host since its last record.',
  },
  info: {
    node_started: 'The node has started, with its id, release and address.',
    node_stopped: 'The node has stopped.',
    leader_changed: 'This node knows a new leader, or none.',
    member_joined: 'The cluster has a new member.',
    member_health_changed: "A member's health has changed `from` one state `to` another.",
    checkpoint_installed: "This node replaced its state with the leader's checkpoint.",
    disk_recovered: 'The disk accepts writes again.',
    recovery_finished: 'The node has caught up, and votes again.',
    resharding_started:
      'A `client` has begun to change the number of shards `from` one `to` another. The leader of shard 0 records it.',
    resharding_stopped: 'A `client` has stopped that change. The slots stay where they are.',
    resharding_finished: 'That change is complete, and the emptied shards are retired.',
    upgrade_finalizing: 'A `client` has asked to finalize the upgrade to a `release`.',
    admin_command:
      'A `client` and `user` was allowed to send a `command` that changes users, parameters or functions, or flushes or replaces data. It may still have failed. The `subject` has only names. The node of the client records it, or that of the script.',
    client_killed: 'CLIENT KILL of the client `by` has closed a connection.',
    config_changed: 'A client set a parameter with CONFIG SET. Secrets appear as `***`.',
  },
} satisfies Events;

/** All of Kiwi's log events by topic. `npm run docs` fails if the source logs others. */
export const logEventTable: Readonly<Record<string, Events>> = {
  'Start and stop': {
    error: {
      shutdown_checkpoint_failed:
        'The checkpoint of SHUTDOWN failed. The node continues unless the client gave FORCE.',
    },
    warn: {
      address_file_not_written:
        'The file in `KIWI_ADDRESS_FILE` cannot be written, so the health check asks port 7379.',
      systemd_not_notified:
        'systemd was not told that the node serves, because `systemd-notify` failed.',
      log_settings_kept:
        'The configuration could not be read after SIGHUP. The log settings stay as they were.',
      log_records_lost:
        'Standard output failed or was too slow, and this many records were dropped.',
    },
    info: {
      stopping: 'The node begins to stop, for the given `reason`.',
      start_cancelled: 'A signal stopped the node while it was starting. Nothing is lost.',
      shutdown_requested: 'A client sent SHUTDOWN.',
      log_settings_reloaded: 'SIGHUP has applied `log.level` and `log.format`.',
    },
  },
  Consensus: {
    error: {
      node_failed: 'Consensus cannot continue. The process ends.',
      batch_refused:
        'A member sent commands that this release cannot read. They were not appended.',
      watchdog_failed:
        'The thread that reports a command that hangs has ended. The node continues without it.',
    },
    warn: {
      busy_probes_failed:
        'The node cannot answer probes while a slow command blocks it. It needs a temporary directory for that.',
      log_truncated: 'Uncommitted entries were replaced by those of a new leader.',
      message_refused: 'A member sent a message that no correct member sends. It was dropped.',
      commands_timed_out:
        'Clients got `-CLUSTERDOWN` (`notExecuted`) or `-INDETERMINATE` (`outcomeUnknown`).',
      apply_interrupted:
        'The last run ended in the middle of a log entry, perhaps for lack of memory. The event says [what to do](../operating/recovery.md#a-command-that-stops-the-cluster) if that happens again.',
      command_skipped:
        'A logged command [did not run](../operating/recovery.md#a-command-that-stops-the-cluster).',
    },
    info: {
      role: 'This node has a new role in this term.',
      election: 'This node has started an election, or with `pre` the trial vote before one.',
      leader_returning:
        'The leader hands over to a [preferred member](../operating/members.md#say-where-the-leader-should-be).',
      hand_over_failed:
        'The leader could not hand over leadership. If it stops, the others hold an election.',
      message_ignored:
        'A node that this one does not know as a member sent a message. If it has joined meanwhile, this node listens to it once it has caught up, or its leader has been silent for an election time-out.',
      log_features_enabled:
        'This node has applied the entry that [switches to a new release](../operating/upgrades.md#the-switch).',
    },
    debug: {
      peer_mode: 'The leader has changed how it sends its log to a member.',
    },
  },
  Members: {
    error: {
      cluster_superseded: 'The standby site has taken over, so this node stops for good.',
      member_removed: 'This node was removed from its cluster. `reason` says what to do.',
      cluster_id_not_saved: 'The id of the cluster could not be written to the data directory.',
    },
    warn: {
      join_failed: 'No member has added this node yet. It asks again.',
      promotion_postponed: 'A learner is too small for the data. It votes once they fit.',
      return_failed:
        'After a restart, this node could not reach its cluster or record its new address there. It tries again.',
    },
    info: {
      waiting_for_founders:
        'A new cluster begins once all of `cluster.members` run. `reason` names the missing ones.',
      joined: 'A member has added this node to its cluster.',
      address_changed: 'The members know the new address of this node.',
    },
  },
  'Connections between members': {
    error: {
      message_too_large:
        'A message for another member exceeded the limit of the transport, and was not sent.',
      'pubsub.message_refused':
        'Published messages from another member could not be read or delivered.',
      busy_signs_failed:
        'The thread that reports slow commands to the other members has ended. Until a restart, a slow command can cause an election.',
      listener_failed: 'The port for other members cannot be opened.',
      peer_release_refused:
        'A `peer` runs a release that is too old, so this node exchanges no Raft messages with it. Upgrade one release at a time.',
    },
    warn: {
      lookup_slow: 'The look-up of a name takes more than a second. Dials use its last address.',
      lookup_failed: 'The look-up of a name has failed. The next dial tries again.',
      peer_refused: 'Another node refused this one. The fields give the reason.',
      stream_refused:
        'This node refused a node that connected as a member. The fields give the reason.',
      frame_unknown:
        'A member sent a kind of message that this release does not know. It was dropped.',
    },
    info: {
      peer_connected: 'The connection to another member is open.',
      peer_not_connected:
        'The connection to another member could not be opened. The node tries again.',
      lookup_recovered: 'A name that was slow or failed resolves quickly again.',
      peer_found: 'A member that could not be reached answers at another address.',
      peer_relayed: 'The link to a member is broken. A third member passes the messages on.',
    },
  },
  Shards: {
    error: {
      shard_process_ended: 'The process of a shard has ended. It starts again after `restartInMs`.',
      shard_process_hangs:
        'The process of a shard is killed, because it has stood still (`stopped`) or computed (`endless`) for too long without answering.',
      pinned_databases_differ:
        'Another machine has other pinned databases, so the two do not work together.',
    },
    warn: {
      shard_data_not_deleted:
        'The data of a former member could not be deleted. The next start tries again.',
      pinned_setting_differs:
        '`cluster.pinned_databases` is not the list that the cluster has. `kiwi pin` and `kiwi unpin` change that list.',
      pinning_failed:
        'A change of the pinned databases is taken back, or waits for a shard. The cluster ends it by itself.',
      mixed_calls_not_kept:
        'The file `mixed-calls` could not be read or written. After a restart, `kiwi reshard` knows fewer of the calls that mix slots.',
      cluster_map_not_saved:
        '`shards.json` could not be written. The machine keeps the map in memory.',
      shard_copy_refused:
        'A shard has too few copies, and this machine lacks the memory to take one. It is not ready, and keeps trying.',
      feed_part_dropped:
        'The shard has dropped its records of a feed that shard 0 lacks or has with another filter.',
    },
    info: {
      shard_link_down: 'The link to the process of a shard has failed.',
      sockets_not_lent:
        'Busy clients of the main port stay in the first process, because their sockets cannot be passed to the others.',
      shard_rebalanced: 'The leader of a shard has added, promoted or removed a member.',
      data_adopted: 'The data of a node without shards have become its member of shard 0.',
      shard_groups_changed: 'Shard 0 has founded or retired groups, and there are `count` now.',
      move_delayed: 'The leader of a shard cannot end an open move of slots yet, and tries again.',
      shard_data_deleted: 'This machine has deleted the data of a former member of the shard.',
    },
  },
  'The log on disk': {
    warn: {
      log_torn_end_dropped:
        'The last write of the log is incomplete, as after a power failure. It was never acknowledged.',
      other_data_ignored:
        '`cluster.data_dir` has the data of both a standalone node and a member. This node does not serve those in `unused`.',
      log_engine_kept:
        '`cluster.log_engine` differs from the engine of the existing directory. The directory keeps its own.',
      directory_lock_weak:
        'The system cannot lock the directory, or the binary of the package `koffi` is missing. Only the lock of LevelDB protects it, so the program must not open or copy it while the node runs.',
      log_maintenance_failed: 'The space of old log was not released. Kiwi retries.',
      log_mark_failed: '`log.mark` was not written. Kiwi retries.',
    },
    info: {
      standalone_data_adopted:
        'The data of a standalone node have moved into the folder of this member.',
      log_replaying: 'The node begins to apply the log after its checkpoint.',
      log_replayed: 'The node has applied the log after its checkpoint.',
      log_removal_resumed: 'An interrupted removal of old log continues.',
    },
    debug: {
      log_compacted: 'The log was shortened after a checkpoint.',
      log_prefix_removed: 'LevelDB has removed old entries.',
    },
  },
  Checkpoints: {
    error: {
      checkpoint_failed:
        'A checkpoint could not be made, sent or received, or the log could not be shortened. Kiwi retries.',
      background_save_failed:
        'The checkpoint of BGSAVE or BGREWRITEAOF failed. The previous one stays in force.',
      checkpoint_damaged: 'A page was damaged on disk. It is written again from memory.',
      disk_damaged:
        'A node has found damage in its checkpoint. A member of a cluster repairs itself.',
      repair_postponed: 'The node cannot repair its damage for now, and says why.',
      disk_full:
        'The disk is nearly full, or checkpoints fail. Commands that add data are refused.',
    },
    warn: {
      checkpoint_skipped:
        'The checkpoint at a stop failed or took too long. The next start replays the log instead.',
      checkpoint_stale_pages:
        'A new checkpoint has dropped pages that nothing refers to. An older release can leave them behind. No data is lost.',
      compaction_thread_failed:
        'The thread that merges data on disk has failed. The main thread repeats that merge, and does those of the next 30 seconds.',
      damaged_data_kept: 'The `damaged-<time>` folder of an earlier recovery could not be deleted.',
      repair_failed: 'The copy failed. The node keeps its own checkpoint, and tries again.',
      disk_slow: 'The disk hangs, or is much slower than those of a majority. A leader hands over.',
      checkpoint_file_not_removed: 'An unused file stays until the next start.',
      checkpoint_file_not_verified:
        'The background scan could not read a file. Its next pass tries again.',
    },
    info: {
      checkpoint_converting:
        'The node writes a checkpoint again in the form for data on disk, because it is too large for `storage.memory_bytes`.',
      checkpoint_loading: 'The node is loading a checkpoint. `percent` gives the progress.',
      checkpoint_loaded: 'The node has loaded its checkpoint.',
      checkpoint_saved:
        'This node made a checkpoint. The fields give its position, pages and size.',
      checkpoint_sent: "A lagging member received this node's checkpoint.",
      state_dropped:
        "The leader's checkpoint does not fit into memory beside the present data. The node drops its data from memory first, and answers `-LOADING` meanwhile.",
      disk_damage_ended:
        'The disk reads the data again, or the checkpoint no longer has the damaged page.',
      damaged_data_deleted:
        'The folder of an earlier recovery is deleted, or an old copy to make room.',
      repair_started: "The node copies this member's checkpoint to replace its damaged one.",
      repair_finished: "The node has replaced its damaged checkpoint with another member's.",
      disk_quick: 'A slow disk has kept up with the others for 30 seconds.',
      disk_available: 'The disk takes data again.',
      checkpoint_leftover_removed: 'An unfinished file of an earlier process was removed.',
    },
    debug: {
      checkpoint_committed: 'The files of a new checkpoint are in force.',
    },
  },
  'Disks and recovery': {
    error: {
      disk_failed:
        'The disk [refused a write](../operating/recovery.md#when-a-disk-is-full-or-fails). The node leaves consensus until the disk works.',
      data_damaged: 'Startup with `--recover-from-peers` found this damage.',
      old_copy:
        'The data directory is an [old copy](../operating/recovery.md#a-lost-disk), because `peer` knows that it has held a later entry. The node moves its files aside, and is rebuilt.',
      rebuild_postponed:
        'The data of this node have diverged, and it serves none. It cannot be rebuilt yet, for the given `reason`.',
      other_cluster:
        'The member `peer` belongs to [another cluster](../operating/recovery.md#two-clusters), so its messages are dropped.',
      two_histories:
        'The member `peer` has [another history](../operating/recovery.md#two-histories) from the entry `index` on, so its messages are dropped.',
    },
    warn: {
      member_rebuilding:
        'The leader [rebuilds](../operating/recovery.md#a-lost-disk) `member`, which has a new data directory. The cause may be a missing mount.',
      rejoining_with_shards:
        'This machine has no data, and its cluster has other shards than its settings would bootstrap. It takes the layout from the other machines.',
      rebuild_refused:
        'A member did not agree to the recovery or did not answer. The node asks again.',
      incarnation_superseded:
        'The node has lost its data, and an earlier run of it had a later clock. It restarts once, so that the log takes its writes.',
      data_directory_not_private:
        'Other users of the machine have access to the data directory, and the node could not change that.',
    },
  },
  Backup: {
    warn: {
      backup_failed:
        'The target of the backup refused, or was exchanged, with the reason. The leader tries again.',
      backup_files_lost:
        'Something else has removed or archived files of the backup. The leader copies again what the present needs.',
      backup_claim_lost:
        "Something else has removed the backup's `kiwi-backup.json`. The leader copies again what the present needs.",
      backup_gap:
        'The node dropped these log entries before they were copied. Moments between the last copy and the next checkpoint cannot be restored.',
      backup_incomplete:
        'The last writes before a stop are not in the backup yet. The next start copies them.',
    },
    info: {
      backup_recovered: 'The target works again.',
    },
  },
  'Clients and memory': {
    error: {
      io_thread_failed:
        'An I/O thread could not start, failed its self-test, or has ended with its connections. The other threads serve new clients until the next start.',
      command_failed:
        'A bug in a command that is not logged. The client got `-ERR internal error`.',
      index_failed:
        'This node has given a search index up, and will build it again. Its queries get `reason` meanwhile.',
      http_request_failed: 'A bug in an HTTP route. The client got status 500.',
    },
    warn: {
      memory_full: 'A memory limit was reached. `limit` says which.',
      memory_budget_lowered:
        '`storage.memory_bytes` is more than this node has room for, so it keeps less in memory.',
      maxmemory_out_of_reach: '`maxmemory` is higher than what this node can hold.',
      engine_flags_missing:
        'Kiwi could not restart Node.js with its own flags, as in the cluster mode of pm2. The node is slower, and its heap may be smaller.',
      maxclients_lowered: 'The process may not open enough files for `maxclients`.',
      query_buffer_limit: 'A client sent too much unfinished input. Its connection was closed.',
      client_evicted: 'Clients held too much memory together. This one was disconnected.',
      'pubsub.too_many_for_scripts':
        'The names of all subscriptions are too large for the log. Until they shrink, PUBLISH and PUBSUB fail in scripts that may write.',
      configured_parameter_overridden:
        'The [value of the cluster](configuration.md#config-set) wins over the `configured` one of this node. CONFIG UNSET ends that.',
      output_buffer_limit: 'A client left too many replies unread. Its connection was closed.',
    },
    info: {
      memory_limits: 'The memory limits of this node, at startup.',
      memory_available: 'There is room for writes again.',
      index_built: 'A search index has all keys, and answers queries.',
      cluster_parameter_applied: 'This node has taken the value that CONFIG SET gave the cluster.',
      config_set: 'A client changed these parameters.',
      config_rewritten: 'A client wrote the changed parameters to the configuration file.',
      debug_log: 'A client sent DEBUG LOG with this message.',
    },
    debug: {
      wait_dropped: 'A waiting client loses its connection, so that it tries another node.',
      http_request: 'An HTTP request was answered.',
    },
  },
  Access: {
    error: {
      configured_parameters_not_recorded:
        'The node could not note its configured parameters, so its next start may misjudge which were edited.',
      configured_users_not_recorded:
        'The file `configured-users` could not be written. The next start may misjudge whether the configured users have changed.',
      acl_file_not_written: 'ACL SAVE could not write the file.',
    },
    warn: {
      configured_password_overridden:
        'The `requirepass` of this node is not valid, because the cluster has [newer passwords](../operating/security.md#change-the-default-password). Update the configuration.',
      removed_password_kept:
        'The configuration has lost its `requirepass`, but `default` keeps its passwords. `CONFIG SET requirepass ""` removes them.',
      certificate_kept:
        'New certificate files would not work, for the given `reason`. The earlier ones stay in use.',
      certificate_expired:
        'The certificate of this node, an intermediate or its authority has expired.',
      certificate_refused: 'Peers will refuse the certificate in use, for the given `reason`.',
      older_peers_not_saved:
        'The node could not record that it no longer admits members of the previous release. After a restart, it learns that again.',
      secret_kept:
        'The file with the cluster secret cannot be used. The earlier secret stays in use.',
    },
    info: {
      configured_users_applied:
        'The users of the cluster are now the [configured ones](../operating/security.md#users-in-the-configuration).',
      certificate_changed: 'New certificate files are in use.',
      secret_changed: 'A new cluster secret is in use.',
    },
    debug: {
      tls_handshake_failed: 'A TLS handshake failed, for the given `reason`.',
    },
  },
  'Comparison of members': {
    error: {
      member_differs:
        'The data of `member` [differs](../operating/recovery.md#a-member-that-differs) from that of the others in `area`.',
      digest_failed: 'This node could not digest a piece of its data. Report it as a bug.',
    },
    warn: {
      digest_skipped:
        'The disk did not give a piece of the data, so this node does not compare it.',
    },
    info: {
      member_difference_ended:
        'The member agrees in that area again, has been rebuilt, or has left the cluster.',
    },
  },
  Clocks: {
    warn: {
      clock_differs:
        'The [clock](../operating/operations.md#clocks) of this node differs from those of the other members.',
      log_clock_ahead: "The log's clock is ahead of the present time, so keys expire late.",
      log_clock_set_back: "The leader has set the log's clock back to the present time.",
    },
  },
  'Following a Redis': {
    error: {
      following_halted:
        'That Redis has data that the cluster [cannot take over](../operating/migration.md#what-cannot-be-followed).',
    },
    warn: {
      not_following: 'The link to that Redis failed. The leader tries again every second.',
      module_data_ignored: 'The full sync had module data that belongs to no key.',
      search_may_differ: 'Searches may give other results than on that Redis. `note` says when.',
      aliases_unknown:
        'That Redis has search indexes, but cannot list their aliases. Add them after the takeover.',
    },
    info: {
      takeover:
        'A client of this node has ended the link to that Redis. The cluster has its writes up to `offset`, which is null without a complete full sync.',
      following:
        'The leader is linked to the Redis that the cluster follows. `isFull`: it copies all data.',
    },
  },
  'Redis replicas': {
    warn: {
      full_sync_failed: 'A Redis replica could not be given its data.',
      indexes_not_replicated:
        'Unless this replica is a Kiwi, it gets no search indexes or synonyms. `kiwi export` prints their commands.',
      replica_silent:
        'A Redis replica has acknowledged nothing for too long. Its connection was closed.',
      replication_stream_not_prolonged:
        'The node could not tell the cluster that it still has Redis replicas. It tries again.',
      replication_backlog_not_saved:
        'The end of the stream was not saved at a stop. Redis replicas of this node may have to copy all data again.',
    },
    info: {
      full_sync: 'A Redis replica receives all data.',
      replica_continues: 'A Redis replica continues at its offset, without a full sync.',
      replica_disconnected:
        'The stream of all shards to a Redis replica has ended. The replica must copy all data again.',
    },
  },
  Audit: auditEvents,
};
