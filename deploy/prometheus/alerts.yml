# Alert rules for a Kiwi cluster. They expect one scrape job per cluster, with one target per
# process. Only KiwiMemberDown needs the job's name, "kiwi".
# alerts.test.yml fires each of them: promtool test rules alerts.test.yml
groups:
  - name: kiwi
    rules:
      # Without any series, an aggregate is empty and not 0. So this rule looks for what has gone.
      - alert: KiwiClusterDown
        expr: >-
          (
            max by (job, shard) (max_over_time(kiwi_raft_has_leader[1h]))
            unless max by (job, shard) (kiwi_raft_has_leader)
          )
          or on () absent(kiwi_raft_has_leader)
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: No node of the cluster, or of one shard, answers.
          description: Start a majority of the members. If they run, Prometheus cannot reach their metrics.

      - alert: KiwiNoLeader
        expr: max by (job, shard) (kiwi_raft_has_leader) == 0
        for: 10s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader, so reads and writes wait.
          description: An election takes about a second. Start members that are down until a majority runs.

      - alert: KiwiMemberDown
        expr: up{job="kiwi"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.instance }} does not answer.
          description: The others serve while they are a majority. Start the node, or replace it.

      # A deleted pod leaves no target that could be down.
      - alert: KiwiMemberMissing
        expr: >-
          sum by (job, shard) (kiwi_raft_is_voter) < max by (job, shard) (kiwi_raft_voters)
          unless on (job) up{job="kiwi"} == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Only {{ $value }} of the voters report their metrics.
          description: The command "kiwi status" shows which one is missing. Start it, or replace it.

      - alert: KiwiNoSpareMember
        expr: >-
          sum by (job, shard) (kiwi_raft_is_voter)
          <= floor(max by (job, shard) (kiwi_raft_voters) / 2) + 1
          and max by (job, shard) (kiwi_raft_voters) > 2
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: If another member fails, the cluster stops.
          description: Only {{ $value }} voters run, which is the smallest majority or less.

      - alert: KiwiDiskRefusesWrites
        expr: kiwi_raft_suspended == 1
        labels: { severity: critical }
        annotations:
          summary: The disk of {{ $labels.instance }} refuses writes.
          description: The node continues by itself when a write succeeds. /readyz gives the reason.

      - alert: KiwiDiskNearlyFull
        expr: kiwi_disk_used_bytes / kiwi_disk_bytes > 0.85
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.
          description: A node whose disk is full leaves consensus. Keep as much free as the log and the checkpoint take.

      - alert: KiwiMemoryNearlyFull
        expr: kiwi_keyspace_bytes / kiwi_keyspace_max_bytes > 0.9
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The data takes {{ $value | humanizePercentage }} of the memory that {{ $labels.instance }} may use.
          description: At the limit, the cluster evicts keys or refuses writes, depending on maxmemory-policy.

      - alert: KiwiMemberLags
        expr: >-
          max by (job, shard, peer) (kiwi_raft_peer_lag_entries) > 10000
          and max by (job, shard, peer) (deriv(kiwi_raft_peer_lag_entries[5m])) >= 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Node {{ $labels.peer }} is {{ $value | humanize }} entries behind and does not catch up.
          description: Its disk or network is slower than the writes.

      - alert: KiwiLeaderChangesOften
        expr: max by (job, shard) (increase(kiwi_raft_leader_changes_total[15m])) > 4
        labels: { severity: warning }
        annotations:
          summary: The leader changed {{ $value | humanize }} times in 15 minutes.
          description: Look for a slow disk, an overloaded machine or a bad network, or raise cluster.election_timeout_min_ms.

      - alert: KiwiSlowDisk
        expr: >-
          histogram_quantile(0.99, sum by (job, instance, le) (rate(kiwi_log_fsync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: Writing to the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }}.
          description: Each write waits for the disks of a majority.

      - alert: KiwiMemberDiffers
        expr: max by (job, shard, member) (kiwi_member_differs) == 1
        labels: { severity: critical }
        annotations:
          summary: The data of member {{ $labels.member }} differs from that of the others.
          description: Its clients may get wrong answers. "kiwi doctor" names the slot, and docs/recovery.md says how to rebuild the member.

      - alert: KiwiClockWrong
        expr: abs(kiwi_clock_offset_seconds) > 1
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

      - alert: KiwiBackupFails
        expr: kiwi_backup_failing == 1 or kiwi_backup_lag_seconds > 300
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot copy new writes to the backup.'
          description: A restore would lack them. INFO persistence gives the reason (backup_last_error).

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

      - alert: KiwiCertificateExpires
        expr: kiwi_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          description: Replace its files. The node reads them without a restart.

      - alert: KiwiOpenToNetwork
        expr: kiwi_open_to_clients == 1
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

      - alert: KiwiRejectsClients
        expr: increase(kiwi_connections_rejected_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} refuses connections.'
          description: The limit maxclients is reached.
