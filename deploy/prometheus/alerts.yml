# Alert rules for a Kiwi cluster. They expect one target per process, and tell clusters apart by
# namespace and job. Only KiwiMemberDown needs the job's name, "kiwi".
# With shards, all processes of a machine report its disk, clock and certificate. These rules name
# the machine as their instance, so that they fire once.
# alerts.test.yml fires each of them: promtool test rules alerts.test.yml
groups:
  - name: kiwi
    rules:
      # Without any series, an aggregate is empty and not 0. So this rule looks for what has gone.
      # A shard that was retired has gone too, but then all shards in use still report.
      - alert: KiwiClusterDown
        expr: >-
          (
            max by (namespace, job, shard) (max_over_time(kiwi_raft_has_leader[1h]))
            unless max by (namespace, job, shard) (kiwi_raft_has_leader)
            unless on (namespace, job)
              count by (namespace, job) (max by (namespace, job, shard) (kiwi_raft_has_leader)) >= max by (namespace, job) (kiwi_shards)
          )
          or on () absent(kiwi_raft_has_leader)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No node of the cluster, or of one shard, answers.
          description: Start a majority of the members. If they run, Prometheus cannot reach their metrics.

      - alert: KiwiNoLeader
        expr: max by (namespace, job, shard) (kiwi_raft_has_leader) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: '{{ with $labels.shard }}Shard {{ . }}{{ else }}The cluster{{ end }} has no leader, so reads and writes wait.'
          description: An election takes about a second. Start members that are down until a majority runs. "kiwi doctor" says whom the cluster waits for.

      - alert: KiwiMemberDown
        expr: up{job="kiwi"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} does not answer.
          description: The others serve while they are a majority. Start the node, or replace it.

      # The supervisor of the shards restarts a process too soon for KiwiMemberDown.
      - alert: KiwiProcessRestarts
        expr: changes(process_start_time_seconds[15m]) > 2 and on (namespace, job, instance) kiwi_build_info
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has restarted {{ $value }} times in 15 minutes.'
          description: The log says why (with shards, shard_process_ended). SIGKILL often means a lack of memory.

      - alert: KiwiProcessHung
        expr: increase(kiwi_shard_process_hangs_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has hung, and was replaced.'
          description: The log says how (shard_process_hangs). Check the disk and the memory of the machine.

      # A deleted pod leaves no target that could be down.
      - alert: KiwiMemberMissing
        expr: >-
          sum by (namespace, job, shard) (kiwi_raft_is_voter) < max by (namespace, job, shard) (kiwi_raft_voters)
          unless on (namespace, job) up{job="kiwi"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Only {{ $value }} of the voters report their metrics.
          description: The command "kiwi status" shows which one is missing. Start it, or replace it.

      - alert: KiwiNoSpareMember
        expr: >-
          sum by (namespace, job, shard) (kiwi_raft_is_voter)
          <= floor(max by (namespace, job, shard) (kiwi_raft_voters) / 2) + 1
          and max by (namespace, job, shard) (kiwi_raft_voters) > 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: If another member fails, {{ with $labels.shard }}shard {{ . }}{{ else }}the cluster{{ end }} stops.
          description: Only {{ $value }} voters run, which is the smallest majority or less.

      - alert: KiwiDiskRefusesWrites
        expr: kiwi_raft_suspended == 1
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} refuses writes.
          description: The node continues by itself when a write succeeds. /readyz gives the reason.

      - alert: KiwiDiskNearlyFull
        expr: >-
          max without (shard) (label_replace(
            kiwi_disk_used_bytes / kiwi_disk_bytes,
            "instance", "machine $1", "machine", "(.+)"
          )) > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.
          description: A node whose disk is full leaves consensus. Keep as much free as the log and the checkpoint take.

      - alert: KiwiMemoryNearlyFull
        expr: >-
          kiwi_keyspace_bytes / kiwi_keyspace_max_bytes > 0.9
          or kiwi_keyspace_heap_bytes / kiwi_keyspace_heap_max_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The data takes {{ $value | humanizePercentage }} of the memory that {{ $labels.instance }} may use.
          description: At the limit, the cluster evicts keys or refuses writes, depending on maxmemory-policy.

      - alert: KiwiMemoryFull
        expr: max by (namespace, job, shard) (kiwi_memory_full) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The cluster {{ $labels.job }} refuses writes for lack of memory.
          description: kiwi doctor names the limit, and what takes the memory. kiwi_tokens_bytes is the part of ONCE.

      - alert: KiwiMemberLags
        expr: >-
          max by (namespace, job, shard, peer) (kiwi_raft_peer_lag_entries) > 10000
          and max by (namespace, job, shard, peer) (deriv(kiwi_raft_peer_lag_entries[5m])) >= 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.peer }} is {{ $value | humanize }} entries behind and does not catch up.
          description: Its disk or network is slower than the writes.

      - alert: KiwiStandbyLags
        expr: kiwi_standby_lag_seconds > 10
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'Standby {{ $labels.peer }} is {{ $value | humanizeDuration }} behind.'
          description: A failover to it would lose those writes. Check it, and the link between the sites.

      - alert: KiwiLeaderChangesOften
        expr: max by (namespace, job, shard) (increase(kiwi_raft_leader_changes_total[15m])) > 4
        labels: { severity: warning }
        annotations:
          summary: The leader changed {{ $value | humanize }} times in 15 minutes.
          description: Look for a slow disk, an overloaded machine or a bad network, or raise cluster.election_timeout_min_ms.

      - alert: KiwiSlowDisk
        expr: >-
          max without (shard) (label_replace(
            histogram_quantile(0.99, rate(kiwi_log_fsync_seconds_bucket[5m])),
            "instance", "machine $1", "machine", "(.+)"
          )) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Writing to the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }}.
          description: Each write waits for the disks of a majority.

      - alert: KiwiDiskFallsBehind
        expr: >-
          max without (shard) (label_replace(
            kiwi_disk_slow,
            "instance", "machine $1", "machine", "(.+)"
          )) == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} hangs, or is much slower than those of the others.
          description: The member avoids leading. If another one fails, writes may wait for this disk.

      - alert: KiwiMemberDiffers
        expr: max by (namespace, job, shard, member) (kiwi_member_differs) == 1
        labels: { severity: critical }
        annotations:
          summary: The data of member {{ $labels.member }} differs from that of the others.
          description: A member that a quorum has outvoted stops serving and rebuilds itself. Otherwise clients may get wrong answers. "kiwi doctor" names the slot.

      - alert: KiwiMemberRebuilt
        expr: sum by (namespace, job, shard) (increase(kiwi_member_rebuilds_total[1h])) > 0
        labels: { severity: warning }
        annotations:
          summary: A member has lost or given up its data within the last hour.
          description: The log of the leader names it (member_rebuilding). Unless you have replaced its disk, check that its volume is mounted.

      - alert: KiwiMemberRebuilding
        expr: kiwi_member_rebuilding == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} is not rebuilt after 15 minutes ({{ $labels.reason }}).'
          description: A full sync of much data takes that long. Otherwise "kiwi doctor" says what it waits for.

      - alert: KiwiOtherCluster
        expr: kiwi_raft_peer_other_cluster == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} finds another cluster or history at the address of member {{ $labels.peer }}.'
          description: Members that were emptied or restored from snapshots have elected a leader. "kiwi doctor" says what to do.

      - alert: KiwiDiskDamaged
        expr: kiwi_disk_damaged == 1 or increase(kiwi_disk_repairs_total[1h]) > 0
        labels: { severity: critical }
        annotations:
          summary: The data on the disk of {{ $labels.instance }} are damaged, or were within the last hour.
          description: A member repairs itself from the others, but its disk may be failing. "kiwi doctor" says what prevents a repair.

      - alert: KiwiDiskTakesNoData
        expr: kiwi_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} can take no more data.
          description: All members refuse commands that add data. Add space, or delete keys.

      - alert: KiwiClockWrong
        expr: >-
          max without (shard) (label_replace(
            abs(kiwi_clock_offset_seconds),
            "instance", "machine $1", "machine", "(.+)"
          )) > 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clock of {{ $labels.instance }} is {{ $value | humanizeDuration }} off.
          description: Keys expire by the clock of the leader. Check the time service of the machine.

      - alert: KiwiCheckpointFails
        expr: increase(kiwi_checkpoint_failures_total[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot write checkpoints.'
          description: Nothing is lost, but the log grows. The node's log says why (checkpoint_failed).

      - alert: KiwiCheckpointsKeepFailing
        expr: kiwi_checkpoint_consecutive_failures >= 3
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The last {{ $value }} checkpoints of {{ $labels.instance }} have failed.
          description: Its log grows until the disk is full. "kiwi doctor" gives the cause.

      - alert: KiwiBudgetWaits
        expr: kiwi_storage_on_disk == 0 and kiwi_loading == 0
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} keeps all data in memory, although it has a budget.'
          description: storage.memory_bytes waits until all members run this release.

      - alert: KiwiHitRateLow
        expr: >-
          rate(kiwi_storage_reads_total[5m]) > 1000
          and rate(kiwi_storage_misses_total[5m]) > rate(kiwi_storage_hits_total[5m])
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reads most keys from disk.'
          description: Raise storage.memory_bytes until the keys in use fit.

      - alert: KiwiMergesLag
        expr: kiwi_storage_runs_per_stack >= 8
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot merge its data as fast as they change.'
          description: Its files grow, and it gets slower. Raise storage.memory_bytes, or use a faster disk.

      - alert: KiwiBackupFails
        expr: kiwi_backup_failing == 1 or kiwi_backup_lag_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has no restorable backup of the latest writes.'
          description: A restore would fail, or lack them. INFO persistence gives the reason (backup_last_error).

      - alert: KiwiBackupLostFiles
        expr: kiwi_backup_lost_files > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} misses files of the backup.'
          description: Some earlier moments cannot be restored. Exempt the backup from lifecycle rules.

      - alert: KiwiFollowingLacksData
        expr: kiwi_following_data_missing == 1
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} lacks data of the Redis that it follows.'
          description: A takeover would lose them. INFO replication gives the reason.

      - alert: KiwiIndexFailed
        expr: kiwi_index_failed == 1
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has lost a search index{{ with $labels.index }} ({{ . }}){{ end }}.'
          description: Queries through it get an error. kiwi doctor gives the reason.

      - alert: KiwiCertificateExpires
        expr: >-
          min without (shard) (label_replace(
            kiwi_certificate_expiry_timestamp_seconds - time(),
            "instance", "machine $1", "machine", "(.+)"
          )) < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} or one of its issuers expires in {{ $value | humanizeDuration }}.
          description: Replace its files. The node reads them without a restart.

      - alert: KiwiCertificateRefused
        expr: >-
          max without (shard) (label_replace(
            kiwi_certificate_refused,
            "instance", "machine $1", "machine", "(.+)"
          )) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Peers refuse the certificate of {{ $labels.instance }} ({{ $labels.reason }}).
          description: New TLS connections fail. kiwi doctor names the cure.

      - alert: KiwiCertificateKept
        expr: >-
          max without (shard) (label_replace(
            kiwi_certificate_kept,
            "instance", "machine $1", "machine", "(.+)"
          )) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The new certificate would not work on {{ $labels.instance }} ({{ $labels.reason }}).
          description: The node keeps the earlier one, but only until it restarts.

      - alert: KiwiOpenToNetwork
        expr: >-
          max without (shard) (label_replace(
            kiwi_open_to_clients,
            "instance", "machine $1", "machine", "(.+)"
          )) == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: Everybody who reaches {{ $labels.instance }} can read and change the data.
          description: Set server.requirepass on all members.

      - alert: KiwiLoginsFail
        expr: rate(kiwi_logins_failed_total[5m]) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Somebody tries passwords on {{ $labels.instance }}.
          description: The log names the hosts (auth_failed).

      - alert: KiwiConnectionsNearlyUsed
        expr: kiwi_connected_clients / kiwi_max_clients >= 0.9
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of the connections that maxclients allows.'
          description: Look for a leak with CLIENT LIST, spread the clients, or raise maxclients.

      - alert: KiwiRejectsClients
        expr: increase(kiwi_connections_rejected_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses connections.'
          description: The limit maxclients is reached.

  - name: kiwi-shards
    rules:
      - alert: KiwiShardNotScraped
        expr: count by (namespace, job) (count by (namespace, job, shard) (kiwi_raft_term)) < max by (namespace, job) (kiwi_shards)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Only {{ $value }} of the shards report their metrics.
          description: No alert covers the others. Scrape all processes, as prometheus-shards.yml does.

      # A command counts where it runs, and not in the process that forwards it.
      - record: shard:commands:rate5m
        expr: >-
          sum by (namespace, job, shard) (rate(kiwi_command_seconds_count{shard!="", kind=~"read|write"}[5m]))
          unless max by (namespace, job, shard) (kiwi_shard_slots) == 0

      # The right side is three times the mean of the other shards.
      - alert: KiwiShardHot
        expr: >-
          shard:commands:rate5m > 1000
          and shard:commands:rate5m > 3
          * (sum by (namespace, job) (shard:commands:rate5m) - on (namespace, job) group_right shard:commands:rate5m)
          / on (namespace, job) group_left () (count by (namespace, job) (shard:commands:rate5m) - 1)
          unless on (namespace, job) kiwi_resharding == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Shard {{ $labels.shard }} runs {{ $value | humanize }} commands per second, far more than the others.
          description: Look for a busy key, or a hash tag that many keys share. More machines do not help.

      # Machines that are down or only forward cannot lead, so they do not count.
      - alert: KiwiLeadersUneven
        expr: >-
          sum by (namespace, job, machine) (kiwi_raft_role{role="leader"})
          > on (namespace, job) group_left 1 + ceil(
            max by (namespace, job) (kiwi_shards) / count by (namespace, job) (count by (namespace, job, machine) (kiwi_raft_is_voter == 1))
          )
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Machine {{ $labels.machine }} leads {{ $value }} shards, more than its share.
          description: Leaders move only to members that keep up. "kiwi doctor" finds those that do not.

      - alert: KiwiRebalanceStuck
        expr: >-
          max by (namespace, job) (kiwi_rebalance_pending_moves) > 0
          unless max by (namespace, job) (changes(kiwi_rebalance_pending_moves[2m])) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} moves of shards are due, and none has ended for half an hour.'
          description: Run "kiwi rebalance". It continues, or says what it waits for.

      - alert: KiwiReshardStuck
        expr: max by (namespace, job) (kiwi_resharding_waiting) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: The change of the number of shards has made no progress for ten minutes.
          description: Run "kiwi reshard". It says what the change waits for.
