# Each alert fires here, and none fires on a healthy cluster.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a healthy cluster
    interval: 10s
    input_series:
      - { series: 'up{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'up{job="kiwi",instance="b"}', values: '1x200' }
      - { series: 'up{job="kiwi",instance="c"}', values: '1x200' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a"}', values: '3x200' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b"}', values: '3x200' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b"}', values: '1x200' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="c"}', values: '3x200' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="c"}', values: '1x200' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_raft_suspended{job="kiwi",instance="a"}', values: '0x200' }
      # A single long pause of a disk counts for half a minute.
      - { series: 'kiwi_disk_slow{job="kiwi",instance="a"}', values: '0x69 1x3 0x126' }
      - { series: 'kiwi_shard_process_hangs_total{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_disk_used_bytes{job="kiwi",instance="a"}', values: '50x200' }
      - { series: 'kiwi_disk_bytes{job="kiwi",instance="a"}', values: '100x200' }
      - { series: 'kiwi_keyspace_bytes{job="kiwi",instance="a"}', values: '50x200' }
      - { series: 'kiwi_keyspace_max_bytes{job="kiwi",instance="a"}', values: '100x200' }
      # Falls behind for a moment, and catches up.
      - {
          series: 'kiwi_raft_peer_lag_entries{job="kiwi",instance="a",peer="2"}',
          values: '0x50 50000-1000x49 0x100',
        }
      - { series: 'kiwi_raft_leader_changes_total{job="kiwi",instance="a"}', values: '0x50 2x150' }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="a",le="0.004"}',
          values: '0+100x200',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="a",le="+Inf"}',
          values: '0+100x200',
        }
      - { series: 'kiwi_clock_offset_seconds{job="kiwi",instance="a"}', values: '-0.1x200' }
      - { series: 'kiwi_checkpoint_failures_total{job="kiwi",instance="a"}', values: '3x200' }
      - { series: 'kiwi_checkpoint_consecutive_failures{job="kiwi",instance="a"}', values: '2x200' }
      - { series: 'kiwi_loading{job="kiwi",instance="a"}', values: '0x200' }
      - { series: 'kiwi_storage_on_disk{job="kiwi",instance="a"}', values: '0x20 1x180' }
      - { series: 'kiwi_storage_reads_total{job="kiwi",instance="a"}', values: '0+20000x200' }
      - { series: 'kiwi_storage_misses_total{job="kiwi",instance="a"}', values: '0+20000x200' }
      - { series: 'kiwi_storage_hits_total{job="kiwi",instance="a"}', values: '0+90000x200' }
      - { series: 'kiwi_storage_runs_per_stack{job="kiwi",instance="a"}', values: '3x200' }
      - { series: 'kiwi_backup_failing{job="kiwi",instance="a"}', values: '0x50 1x10 0x140' }
      - { series: 'kiwi_backup_lag_seconds{job="kiwi",instance="a"}', values: '4x200' }
      - { series: 'kiwi_standby_lag_seconds{job="kiwi",instance="a",peer="4"}', values: '0.1x200' }
      - {
          series: 'kiwi_certificate_expiry_timestamp_seconds{job="kiwi",instance="a"}',
          values: '9000000x200',
        }
      - { series: 'kiwi_open_to_clients{job="kiwi",instance="a"}', values: '0x200' }
      - { series: 'kiwi_connected_clients{job="kiwi",instance="a"}', values: '89x200' }
      - { series: 'kiwi_max_clients{job="kiwi",instance="a"}', values: '100x200' }
      - { series: 'kiwi_logins_failed_total{job="kiwi",instance="a"}', values: '0x50 5x150' }
      - { series: 'kiwi_connections_rejected_total{job="kiwi",instance="a"}', values: '7x200' }
    promql_expr_test:
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 12m, exp_samples: [] }
      - { expr: 'ALERTS{alertstate="firing"}', eval_time: 30m, exp_samples: [] }

  - name: everything is wrong
    interval: 10s
    input_series:
      - { series: 'up{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'up{job="kiwi",instance="b"}', values: '1x200' }
      - { series: 'up{job="kiwi",instance="c"}', values: '0x200' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a"}', values: '3x200' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b"}', values: '3x200' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b"}', values: '1x200' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a"}', values: '0x200' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="b"}', values: '0x200' }
      - { series: 'kiwi_raft_suspended{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_disk_used_bytes{job="kiwi",instance="a"}', values: '90x200' }
      - { series: 'kiwi_disk_bytes{job="kiwi",instance="a"}', values: '100x200' }
      - { series: 'kiwi_keyspace_bytes{job="kiwi",instance="a"}', values: '95x200' }
      - { series: 'kiwi_keyspace_max_bytes{job="kiwi",instance="a"}', values: '100x200' }
      - {
          series: 'kiwi_raft_peer_lag_entries{job="kiwi",instance="a",peer="2"}',
          values: '20000+10x200',
        }
      - { series: 'kiwi_raft_leader_changes_total{job="kiwi",instance="a"}', values: '0+1x200' }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="a",le="0.128"}',
          values: '0x200',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="a",le="0.5"}',
          values: '0+100x200',
        }
      - {
          series: 'kiwi_log_fsync_seconds_bucket{job="kiwi",instance="a",le="+Inf"}',
          values: '0+100x200',
        }
      - { series: 'kiwi_clock_offset_seconds{job="kiwi",instance="a"}', values: '-5x200' }
      - { series: 'kiwi_member_differs{job="kiwi",instance="a",member="2"}', values: '1x200' }
      - { series: 'kiwi_member_differs{job="kiwi",instance="b",member="2"}', values: '1x200' }
      - { series: 'kiwi_member_rebuilds_total{job="kiwi",instance="a"}', values: '0x150 1x50' }
      - series: 'kiwi_member_rebuilding{job="kiwi",instance="b",reason="differs"}'
        values: '1x200'
      - series: 'kiwi_raft_peer_other_cluster{job="kiwi",instance="a",peer="2"}'
        values: '1x200'
      - { series: 'kiwi_disk_damaged{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_disk_slow{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_shard_process_hangs_total{job="kiwi",instance="a"}', values: '0x150 1x50' }
      - { series: 'kiwi_memory_full{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_disk_full{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_checkpoint_failures_total{job="kiwi",instance="a"}', values: '0+1x200' }
      - { series: 'kiwi_checkpoint_consecutive_failures{job="kiwi",instance="a"}', values: '3x200' }
      - { series: 'kiwi_loading{job="kiwi",instance="a"}', values: '0x200' }
      - { series: 'kiwi_storage_on_disk{job="kiwi",instance="a"}', values: '0x200' }
      - { series: 'kiwi_storage_reads_total{job="kiwi",instance="a"}', values: '0+20000x200' }
      - { series: 'kiwi_storage_misses_total{job="kiwi",instance="a"}', values: '0+20000x200' }
      - { series: 'kiwi_storage_hits_total{job="kiwi",instance="a"}', values: '0+900x200' }
      - { series: 'kiwi_storage_runs_per_stack{job="kiwi",instance="a"}', values: '11x200' }
      - { series: 'kiwi_backup_failing{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_backup_lag_seconds{job="kiwi",instance="a"}', values: '900x200' }
      - { series: 'kiwi_standby_lag_seconds{job="kiwi",instance="a",peer="4"}', values: '40x200' }
      - { series: 'kiwi_backup_lost_files{job="kiwi",instance="a"}', values: '3x200' }
      - { series: 'kiwi_following_data_missing{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_index_failed{job="kiwi",instance="a",index="i"}', values: '1x200' }
      - {
          series: 'kiwi_certificate_expiry_timestamp_seconds{job="kiwi",instance="a"}',
          values: '900000x200',
        }
      - { series: 'kiwi_open_to_clients{job="kiwi",instance="a"}', values: '1x200' }
      - { series: 'kiwi_connected_clients{job="kiwi",instance="a"}', values: '90x200' }
      - { series: 'kiwi_max_clients{job="kiwi",instance="a"}', values: '100x200' }
      - {
          series: 'kiwi_certificate_refused{job="kiwi",instance="a",reason="expired"}',
          values: '1x200',
        }
      - {
          series: 'kiwi_certificate_kept{job="kiwi",instance="a",reason="unusable"}',
          values: '1x200',
        }
      - { series: 'kiwi_logins_failed_total{job="kiwi",instance="a"}', values: '0+100x200' }
      - { series: 'kiwi_connections_rejected_total{job="kiwi",instance="a"}', values: '0+1x200' }
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - { labels: '{alertname="KiwiNoLeader"}', value: 1 }
          - { labels: '{alertname="KiwiMemberDown"}', value: 1 }
          - { labels: '{alertname="KiwiNoSpareMember"}', value: 1 }
          - { labels: '{alertname="KiwiDiskRefusesWrites"}', value: 1 }
          - { labels: '{alertname="KiwiDiskNearlyFull"}', value: 1 }
          - { labels: '{alertname="KiwiMemoryNearlyFull"}', value: 1 }
          - { labels: '{alertname="KiwiMemoryFull"}', value: 1 }
          - { labels: '{alertname="KiwiMemberLags"}', value: 1 }
          - { labels: '{alertname="KiwiLeaderChangesOften"}', value: 1 }
          - { labels: '{alertname="KiwiSlowDisk"}', value: 1 }
          - { labels: '{alertname="KiwiMemberDiffers"}', value: 1 }
          - { labels: '{alertname="KiwiMemberRebuilt"}', value: 1 }
          - { labels: '{alertname="KiwiMemberRebuilding"}', value: 1 }
          - { labels: '{alertname="KiwiOtherCluster"}', value: 1 }
          - { labels: '{alertname="KiwiDiskDamaged"}', value: 1 }
          - { labels: '{alertname="KiwiDiskFallsBehind"}', value: 1 }
          - { labels: '{alertname="KiwiProcessHung"}', value: 1 }
          - { labels: '{alertname="KiwiDiskTakesNoData"}', value: 1 }
          - { labels: '{alertname="KiwiClockWrong"}', value: 1 }
          - { labels: '{alertname="KiwiCheckpointFails"}', value: 1 }
          - { labels: '{alertname="KiwiCheckpointsKeepFailing"}', value: 1 }
          - { labels: '{alertname="KiwiBudgetWaits"}', value: 1 }
          - { labels: '{alertname="KiwiHitRateLow"}', value: 1 }
          - { labels: '{alertname="KiwiMergesLag"}', value: 1 }
          - { labels: '{alertname="KiwiStandbyLags"}', value: 1 }
          - { labels: '{alertname="KiwiBackupFails"}', value: 1 }
          - { labels: '{alertname="KiwiBackupLostFiles"}', value: 1 }
          - { labels: '{alertname="KiwiFollowingLacksData"}', value: 1 }
          - { labels: '{alertname="KiwiIndexFailed"}', value: 1 }
          - { labels: '{alertname="KiwiCertificateExpires"}', value: 1 }
          - { labels: '{alertname="KiwiCertificateRefused"}', value: 1 }
          - { labels: '{alertname="KiwiCertificateKept"}', value: 1 }
          - { labels: '{alertname="KiwiConnectionsNearlyUsed"}', value: 1 }
          - { labels: '{alertname="KiwiOpenToNetwork"}', value: 1 }
          - { labels: '{alertname="KiwiLoginsFail"}', value: 1 }
          - { labels: '{alertname="KiwiRejectsClients"}', value: 1 }

  - name: all members are down
    interval: 1m
    input_series:
      - { series: 'up{job="kiwi",instance="a"}', values: '1x5 0x70' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a"}', values: '3x5 stale' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a"}', values: '1x5 stale' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a"}', values: '1x5 stale' }
      - { series: 'up{job="kiwi",instance="b"}', values: '1x5 0x70' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b"}', values: '3x5 stale' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b"}', values: '1x5 stale' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="b"}', values: '1x5 stale' }
      - { series: 'up{job="kiwi",instance="c"}', values: '1x5 0x70' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="c"}', values: '3x5 stale' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="c"}', values: '1x5 stale' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="c"}', values: '1x5 stale' }
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="KiwiClusterDown",severity="critical"}', value: 1 }
          - { labels: '{alertname="KiwiMemberDown",severity="warning"}', value: 3 }
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="KiwiClusterDown",severity="critical"}', value: 1 }
          - { labels: '{alertname="KiwiMemberDown",severity="warning"}', value: 3 }

  - name: one of three machines with four shards is down
    interval: 1m
    input_series:
      - { series: 'up{job="kiwi",instance="a0"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a0",shard="0"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a0",shard="0"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="b0"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b0",shard="0"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b0",shard="0"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="c0"}', values: '0x20' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a0",shard="0"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="a1"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a1",shard="1"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a1",shard="1"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="b1"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b1",shard="1"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b1",shard="1"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="c1"}', values: '0x20' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a1",shard="1"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="a2"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a2",shard="2"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a2",shard="2"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="b2"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b2",shard="2"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b2",shard="2"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="c2"}', values: '0x20' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a2",shard="2"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="a3"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="a3",shard="3"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="a3",shard="3"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="b3"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="kiwi",instance="b3",shard="3"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="kiwi",instance="b3",shard="3"}', values: '1x20' }
      - { series: 'up{job="kiwi",instance="c3"}', values: '0x20' }
      - { series: 'kiwi_raft_has_leader{job="kiwi",instance="a3",shard="3"}', values: '1x20' }
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="KiwiNoSpareMember",severity="critical"}', value: 4 }
          - { labels: '{alertname="KiwiMemberDown",severity="warning"}', value: 4 }

  - name: a pod is deleted with its target, in a job of another name
    interval: 1m
    input_series:
      - { series: 'up{job="pods",instance="a"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="pods",instance="a"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="pods",instance="a"}', values: '1x20' }
      - { series: 'kiwi_raft_has_leader{job="pods",instance="a"}', values: '1x20' }
      - { series: 'up{job="pods",instance="b"}', values: '1x20' }
      - { series: 'kiwi_raft_voters{job="pods",instance="b"}', values: '3x20' }
      - { series: 'kiwi_raft_is_voter{job="pods",instance="b"}', values: '1x20' }
      - { series: 'kiwi_raft_has_leader{job="pods",instance="b"}', values: '1x20' }
      - { series: 'up{job="pods",instance="c"}', values: '1x5 stale' }
      - { series: 'kiwi_raft_voters{job="pods",instance="c"}', values: '3x5 stale' }
      - { series: 'kiwi_raft_is_voter{job="pods",instance="c"}', values: '1x5 stale' }
      - { series: 'kiwi_raft_has_leader{job="pods",instance="c"}', values: '1x5 stale' }
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (alertname, severity) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="KiwiNoSpareMember",severity="critical"}', value: 1 }
          - { labels: '{alertname="KiwiMemberMissing",severity="warning"}', value: 1 }

  - name: a healthy cluster with the same name in another namespace hides nothing
    interval: 10s
    input_series:
      - series: 'kiwi_raft_has_leader{job="kiwi",namespace="prod",instance="a"}'
        values: 0x60
      - series: 'kiwi_raft_is_voter{job="kiwi",namespace="prod",instance="a"}'
        values: 1x60
      - series: 'kiwi_raft_voters{job="kiwi",namespace="prod",instance="a"}'
        values: 3x60
      - series: 'kiwi_raft_has_leader{job="kiwi",namespace="staging",instance="b"}'
        values: 1x60
      - series: 'kiwi_raft_is_voter{job="kiwi",namespace="staging",instance="b"}'
        values: 1x60
      - series: 'kiwi_raft_voters{job="kiwi",namespace="staging",instance="b"}'
        values: 3x60
      - series: 'kiwi_raft_has_leader{job="kiwi",namespace="staging",instance="c"}'
        values: 1x60
      - series: 'kiwi_raft_is_voter{job="kiwi",namespace="staging",instance="c"}'
        values: 1x60
      - series: 'kiwi_raft_voters{job="kiwi",namespace="staging",instance="c"}'
        values: 3x60
      - series: 'kiwi_raft_has_leader{job="kiwi",namespace="staging",instance="d"}'
        values: 1x60
      - series: 'kiwi_raft_is_voter{job="kiwi",namespace="staging",instance="d"}'
        values: 1x60
      - series: 'kiwi_raft_voters{job="kiwi",namespace="staging",instance="d"}'
        values: 3x60
    promql_expr_test:
      - expr: count by (alertname, namespace) (ALERTS{alertstate="firing"})
        eval_time: 9m
        exp_samples:
          - { labels: '{alertname="KiwiNoLeader",namespace="prod"}', value: 1 }
          - { labels: '{alertname="KiwiNoSpareMember",namespace="prod"}', value: 1 }
          - { labels: '{alertname="KiwiMemberMissing",namespace="prod"}', value: 1 }
